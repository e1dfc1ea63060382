import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type BackendSource, createLocks, defineConfig, type LocksOptions } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { expect, onTestFinished, test, vi } from "vitest";

function fileWith(content: object): string {
  const folder = mkdtempSync(join(tmpdir(), "dlock-defaults-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "dlock.config.json"), JSON.stringify(content));
  return join(folder, "dlock.config.json");
}

/** Reads the effective prefix, ttl and waitTimeout from a lock and from a second call that waits for it. */
async function settingsOf(where?: BackendSource, options?: LocksOptions) {
  await using locks = await createLocks(where, options);
  const { key } = await locks.acquire("k", { waitTimeout: Infinity });
  const [holder] = (await locks.inspect("k")).holders;
  const waitTimeout = await locks.acquire("k").catch((error) => error.waitTimeout);
  return { key, ttlMinutes: Math.round(holder!.expiresIn! / 60_000), waitTimeout };
}

const defaults = { prefix: "shop:", ttl: "5m", waitTimeout: "20ms", backendTimeout: 60_000, maxHold: "Infinity" };

test.each<[string, () => BackendSource]>([
  ["a file with backends", () => fileWith({ backends: { main: "memory:" }, defaults })],
  ["a file with one entry", () => fileWith({ url: "memory:", defaults })],
  ["a configuration in code", () => defineConfig({ backends: { main: "memory:" }, defaults })],
  ["an entry in code", () => defineConfig({ url: "memory:", defaults })],
])("the defaults of %s apply, unless an argument replaces them", async (_, where) => {
  expect(await settingsOf(where())).toEqual({ key: "shop:k", ttlMinutes: 5, waitTimeout: 20 });
  const options = { prefix: "", ttl: 120_000, waitTimeout: 0 };
  expect(await settingsOf(where(), options)).toEqual({ key: "k", ttlMinutes: 2, waitTimeout: 0 });
});

test("the defaults can come from variables, and a file is not read for them alone", async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("LOCK_TTL", "0.5h");
  vi.stubEnv("DLOCK_CONFIG", fileWith({ url: "memory:", defaults: { ...defaults, ttl: "${LOCK_TTL}" } }));
  vi.stubEnv("DLOCK_URL", undefined);
  expect(await settingsOf()).toMatchObject({ key: "shop:k", ttlMinutes: 30 });
  expect(await settingsOf("memory:", { waitTimeout: 0 })).toMatchObject({ key: "k" });
});

test.each([
  ["defaults.ttl", { ttl: "30" }],
  ["defaults.ttl", { ttl: "Infinity" }],
  ["defaults.ttl", { ttl: 5 }],
  ["defaults.waitTimeout", { waitTimeout: "5 months" }],
  ["defaults.backendTimeout", { backendTimeout: "30d" }],
  ["defaults.maxHold", { maxHold: null }],
  ["defaults.prefix", { prefix: 7 }],
  ["defaults", { owner: "me" }],
  ["defaults", "30s"],
])("a wrong value is refused by its name: %s in %j", async (field, wrong) => {
  const refusal = { code: "LOCK_CONFIG", field: expect.stringMatching(`dlock.config.json: ${field}$`) };
  await expect(createLocks(fileWith({ url: "memory:", defaults: wrong }))).rejects.toMatchObject(refusal);
});

test("an option of another library is answered with dlock's name for it", async () => {
  await using locks = await createLocks("memory:");
  await expect(locks.acquire("k", { timeout: 5 } as never)).rejects.toThrow("expected waitTimeout");
  await expect(createLocks("memory:", { retryCount: 5 } as never)).rejects.toThrow("expected waitTimeout");
  await expect(once(locks, "k", { lockAtLeastFor: 5 } as never, () => {})).rejects.toThrow("expected atLeast");
});

test("a client inside an object is answered with the function that takes it", async () => {
  await expect(createLocks({ client: { sendCommand() {} } } as never)).rejects.toThrow(
    "createLocks got { client } with a Redis client. Pass redisProvider(client) from @dlock/redis, or a URL.",
  );
});
