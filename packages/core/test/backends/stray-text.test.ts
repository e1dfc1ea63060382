import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks, LockConfigError } from "@dlock/core";
import { afterAll, expect, test } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "dlock-stray-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Opening connects to no server. */
async function warningsOf(where: Parameters<typeof createLocks>[0], prefix = ""): Promise<readonly string[]> {
  const messages: string[] = [];
  const locks = await createLocks(where, {
    prefix,
    on: { warning: ({ code, message }) => messages.push(`${code} ${message}`) },
  });
  await locks.close();
  return messages;
}

const urls = [
  "memory:shop",
  "redis://localhost?namespace=shop",
  "redis+cluster://localhost?namespace={shop}:",
  "postgres://localhost/shop",
  "postgres://localhost/shop?table=locks",
  "mysql://localhost/shop",
  "zookeeper://localhost/shop",
  `sqlite:${folder}/locks.db`,
];
const endings = [" # production", "\t#ask ops@shop", "#old", " ; note", " // note", "\u200b"];

test.each(urls)("%s causes no warning, but warns or is rejected with stray text after it", async (url) => {
  expect(await warningsOf(url)).toEqual([]);
  for (const ending of endings) {
    const outcome = await warningsOf(url + ending).catch((error: unknown) => error);
    if (!(outcome instanceof LockConfigError)) expect(outcome, ending).toEqual([expect.stringMatching(/^STRAY_TEXT /)]);
  }
});

test.each([
  "redis://localhost?namespace=shop%20%23%2E",
  "redis://localhost?namespace=(shop)&",
  "redis://localhost.",
  "redis://localhost?namespace=shop.",
  "redis://localhost?namespace=shop)",
  "redis://[::1]",
  "redis://user:pass;word!@localhost",
  `sqlite:${folder}/my locks.db`,
])("%s is taken literally", async (url) => {
  expect(await warningsOf(url)).toEqual([]);
});

test.each(urls)("%s is refused with a comment after it, which the error does not quote", async (url) => {
  for (const ending of [" # hunter2", "\t#hunter2", " ; hunter2"]) {
    const refusal = warningsOf(url + ending);
    await expect(refusal, ending).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    if (!/table=|^memory:/.test(url)) await expect(refusal, ending).rejects.not.toThrow("hunter2");
  }
});

test.each([
  "redis://user:pass ;word@localhost",
  "redis://localhost?namespace=shop%0D",
  "postgres://localhost/shop?application_name=worker #2",
  `sqlite:${folder}/team #2 locks.db`,
])("%s only causes a warning, because it may be intended", async (url) => {
  expect(await warningsOf(url)).toEqual([expect.stringMatching(/^STRAY_TEXT /)]);
});

const leftovers = ["shop\r", "shop\r:", '"shop:"', "shop: # or staging"];

test.each(leftovers)("%j from code is refused in an option and in the prefix", async (name) => {
  await expect(warningsOf({ url: "redis://localhost", namespace: name })).rejects.toThrow(
    "The option namespace contains",
  );
  await expect(warningsOf("memory:", name)).rejects.toThrow("The option prefix contains");
});

test.each(["shop #2:", "order # ", "/data/Team # 2/locks.db"])("%j from code may be intended", async (name) => {
  expect(await warningsOf("memory:", name)).toEqual([expect.stringMatching(/^STRAY_TEXT /)]);
});

test("a member of a combination and an option warn too, and the warning quotes neither", async () => {
  const warnings = await warningsOf({
    migrate: {
      from: "redis://:hunter2@localhost?namespace=a#hunter2",
      to: { url: "redis://localhost/1", namespace: "b #hunter2" },
    },
  });
  expect(warnings).toEqual([
    expect.stringMatching(/^STRAY_TEXT The redis URL contains a #/),
    expect.stringMatching(/^STRAY_TEXT The option namespace contains a comment/),
  ]);
  expect(warnings.join()).not.toContain("hunter2");
});

test("a process without a listener prints the warning about its DLOCK_URL", () => {
  const program = 'import { createLocks } from "@dlock/core"; await createLocks();';
  const env = { ...process.env, DLOCK_URL: `sqlite:${folder}/locks.db local` };
  const options = { cwd: import.meta.dirname, env, encoding: "utf8" } as const;
  expect(spawnSync(process.execPath, ["--input-type=module", "-e", program], options).stderr).toContain(
    "DLOCK_STRAY_TEXT",
  );
});

const invisibleEnds = ["shop ", " shop", "shop\u00a0", "\ufeffshop", "shop\u200b"];

test.each(invisibleEnds)("%j warns once in an option, in a URL and in the prefix", async (name) => {
  const encoded = encodeURIComponent(name);
  for (const where of [
    { url: "redis://localhost", namespace: name },
    `redis://localhost?namespace=${encoded}&order=fifo`,
    `redis+quorum://localhost:1,localhost:2,localhost:3?namespace=${encoded}`,
    `postgres://localhost/${encoded}`,
  ]) {
    expect(await warningsOf(where), JSON.stringify(where)).toEqual([expect.stringMatching(/^STRAY_TEXT /)]);
  }
  expect(await warningsOf("memory:", name)).toEqual([expect.stringMatching(/^STRAY_TEXT The option prefix /)]);
});

test("a space inside a name or at the end of a password causes no warning", async () => {
  const entry = { url: "redis://localhost", namespace: "my shop:", password: "secret " };
  expect(await warningsOf(entry, "my app:")).toEqual([]);
});
