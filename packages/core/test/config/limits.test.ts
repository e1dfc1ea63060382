import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type BackendSource, createLocks } from "@dlock/core";
import { takePassword } from "@dlock/core/adapter";
import { afterAll, expect, test } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "dlock-limits-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function expectRefusal(where: unknown, cause: string): Promise<void> {
  const refusal = { code: "LOCK_CONFIG", message: expect.stringContaining(cause) };
  await expect(createLocks(where as BackendSource)).rejects.toMatchObject(refusal);
}

test("a URL may have 20,000 characters, wherever it is", async () => {
  const longest = "memory:".padEnd(20_000, "x");
  await (await createLocks(longest)).close();
  const url = `${longest}x`;
  for (const where of [url, "x".repeat(20_001), { url }, { backends: { url } }, { migrate: { from: url, to: url } }]) {
    await expectRefusal(where, "at most 20000 characters");
  }
  expect(() => takePassword(url, {})).toThrow("at most 20000 characters");
});

test.each([
  ["json", '{ "url": "memory:" }'],
  ["mjs", 'export default { url: "memory:" };'],
])("a .%s file may have 4 MB", async (extension, text) => {
  const [largest, tooLarge] = [join(folder, `largest.${extension}`), join(folder, `too-large.${extension}`)];
  writeFileSync(largest, text.padEnd(extension === "json" ? 4_000_000 : 0));
  writeFileSync(tooLarge, text.padEnd(4_000_001));
  await (await createLocks(largest)).close();
  await expectRefusal(tooLarge, "at most 4000000 bytes");
});

test("a JSON file with more objects than a small heap can parse is refused", async () => {
  const file = join(folder, "objects.json");
  writeFileSync(file, `{ "url": "memory:", "list": [${"{},".repeat(1_300_000)}] }`);
  await expectRefusal(file, "at most 100000 objects and arrays");
});

test("a configuration that contains itself is refused", async () => {
  const migration = { migrate: { from: "memory:a", to: {} } };
  migration.migrate.to = migration;
  await expectRefusal({ backends: { main: migration } }, "no circular reference");
  await expectRefusal(migration, "10 at most");
  const tls: Record<string, unknown> = {};
  tls["ca"] = tls;
  await expectRefusal({ backends: { main: { url: "redis://localhost", tls } } }, "no circular reference");
  await expectRefusal({ url: "redis://localhost?tls=true", tls }, "tls");
});

test("a configuration may use one object twice, but not nest objects without limit", async () => {
  const entry = { url: "memory:" };
  await (await createLocks({ backends: { a: entry, b: entry }, default: "a" })).close();
  let nested = {};
  for (let depth = 0; depth < 100_000; depth++) nested = { nested };
  await expectRefusal({ backends: { main: { ...entry, nested } } }, "at most 100 levels");
});
