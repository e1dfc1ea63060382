import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type BackendSource, createLocks, type LocksOptions, type ProviderNotice } from "@dlock/core";
import { prefix, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { beforeEach, describe, expect, test, vi } from "vitest";

async function warningsOf(where?: BackendSource, options?: LocksOptions): Promise<string> {
  const notices: ProviderNotice[] = [];
  await (await createLocks(where, { ...options, on: { warning: (notice) => notices.push(notice) } })).close();
  return notices.flatMap(({ code, message }) => (code === "IGNORED_SETTING" ? [message] : [])).join("\n");
}

describe("a route under a prefix", () => {
  const routing = (...patterns: string[]) => ({
    backends: { main: "memory:" },
    routes: Object.fromEntries(patterns.map((pattern) => [pattern, "main"])),
    defaults: { prefix: "shop:" },
  });

  test.each(["payment:*", "report", "shop", "shop:", "shops:*"])(
    "%s causes a warning with the remedy",
    async (pattern) => {
      expect(await warningsOf(routing(pattern))).toContain(
        `another service with another prefix. Otherwise include the prefix, as in "shop:${pattern}"`,
      );
    },
  );

  test("causes no warning if a key can match it", async () => {
    expect(await warningsOf(routing("shop:payment:*", "shop:report", "shop:*", "*:payment:*", "sh*x", "*"))).toBe("");
    expect(await warningsOf(routing("payment:*"), { prefix: "" })).toBe("");
  });

  test("shares one warning with the other routes", async () => {
    expect(await warningsOf(routing("a", "b", "c", "d", "shop:e"))).toContain('routes "a", "b", "c" and 1 more,');
  });

  test("is also checked in code, with all prefixes", async () => {
    const router = route({ routes: { "eu:shop:*": memoryProvider() } });
    expect(await warningsOf(router, { prefix: "shop:" })).toContain('the route "eu:shop:*"');
    expect(await warningsOf(prefix(router, "us:"))).toContain('its prefix "us:"');
    expect(await warningsOf(prefix(router, "eu:"), { prefix: "shop:" })).toBe("");
  });
});

describe("DLOCK_URL beside a configuration file", () => {
  const config = JSON.stringify({ url: "${UNSET_URL}", defaults: { prefix: "shop:", ttl: "1m" } });

  beforeEach(() => {
    const [before, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "dlock-ignored-"))];
    process.chdir(folder);
    vi.stubEnv("DLOCK_URL", "sqlite:./locks.db");
    vi.stubEnv("DLOCK_CONFIG", undefined);
    return () => {
      vi.unstubAllEnvs();
      vi.unstubAllGlobals();
      process.chdir(before);
      rmSync(folder, { recursive: true });
    };
  });

  // libsql keeps the closed file open, so Windows could not delete the folder.
  test.skipIf(process.platform === "win32")(
    "is refused if it drops the prefix, and warns of other defaults that the code does not set",
    async () => {
      writeFileSync("dlock.config.json", config);
      await expect(createLocks()).rejects.toMatchObject({
        code: "LOCK_CONFIG",
        message: expect.stringMatching(/ignores dlock.config.json.*To keep its locks.*prefix: "".*Unset DLOCK_URL/),
      });
      expect(await warningsOf(undefined, { prefix: "shop:" })).toContain("(ttl)");
      expect(await warningsOf(undefined, { prefix: "shop:", ttl: 60_000 })).toBe("");
      expect(await warningsOf("memory:")).toBe("");
      await using locks = await createLocks(undefined, { prefix: "", on: { warning() {} } });
      expect((await locks.acquire("k")).key).toBe("k");
    },
  );

  test("is refused before connect creates the database, and so is a prefix in quotes", async () => {
    writeFileSync("dlock.config.json", config);
    await expect(createLocks(undefined, { connect: true })).rejects.toMatchObject({ field: "DLOCK_URL" });
    await expect(createLocks(undefined, { connect: true, prefix: '"shop:"' })).rejects.toMatchObject({
      field: "prefix",
    });
    expect(existsSync("locks.db")).toBe(false);
  });

  test.each(["memory:", "memory:tests"])("is silent about %s, with which tests replace the backend", async (url) => {
    writeFileSync("dlock.config.json", config);
    vi.stubEnv("DLOCK_URL", url);
    expect(await warningsOf()).toBe("");
  });

  test.each(["locks.json", "locks.mjs"])("is refused with %s in DLOCK_CONFIG, whatever the prefix", async (name) => {
    vi.stubEnv("DLOCK_CONFIG", name);
    const refusal = { code: "LOCK_CONFIG", message: expect.stringMatching(/both set.*unset DLOCK_CONFIG/) };
    for (const options of [{}, { prefix: "" }]) {
      await expect(createLocks(undefined, options)).rejects.toMatchObject(refusal);
    }
  });

  test("is accepted with DLOCK_CONFIG if it is empty, unused, memory: or the same file", async () => {
    writeFileSync("locks.jsonc", `// A comment.\n${config.replace("${UNSET_URL}", "memory:")}`);
    vi.stubEnv("DLOCK_CONFIG", "locks.jsonc");
    expect(await warningsOf("memory:")).toBe("");
    for (const url of ["", "memory:", "./locks.jsonc"]) {
      vi.stubEnv("DLOCK_URL", url);
      expect(await warningsOf()).toBe("");
    }
  });

  test.each([
    ["dlock.config.json", '{ "url": "memory:" }'],
    ["dlock.config.json", '{ "$schema": "schema.json", "url": "${DLOCK_URL:-memory:}" }'],
    ["dlock.config.json", '{ "url": "memory:", "defaults": { "prefix": "" } }'],
    ["dlock.config.json", '{ "url": "memory:", "defaults": { "prefix": "${UNSET_PREFIX:-}" } }'],
    ["dlock.config.json", "{ broken"],
    ["dlock.config.yml", "defaults: {}"],
  ])("is silent about %s with %s", async (name, text) => {
    writeFileSync(name, text);
    expect(await warningsOf()).toBe("");
  });

  test.each([
    ["dlock.config.json", '{ "url": "sqlite:./locks.db", "table": "shop_locks" }'],
    ["dlock.config.jsonc", '{ "backends": { "main": "memory:" }, "routes": { "a": "main" } }'],
    ["dlock.config.json", '{ "url": "other:", "adapter": "other", "defaults": { "ttl": 1 } }'],
    ["dlock.config.mjs", `(await import("node:fs")).mkdirSync("ran"); export default ${config};`],
  ])("is refused beside %s with %s, unless the caller passes a prefix or a path", async (name, text) => {
    writeFileSync(name, text);
    await expect(createLocks()).rejects.toThrow(`DLOCK_URL is set, so dlock ignores ${name}`);
    expect(await warningsOf(undefined, { prefix: "" })).toBe("");
    writeFileSync("other.json", '{ "url": "memory:" }');
    vi.stubEnv("DLOCK_URL", "other.json");
    expect(await warningsOf()).toBe("");
    expect(existsSync("ran")).toBe(false);
  });

  test.each(["env", "read", "sys"])("is not checked if Deno would ask for the permission %s", async (missing) => {
    writeFileSync("dlock.config.json", config);
    const querySync = ({ name }: { name: string }) => ({ state: name === missing ? "prompt" : "granted" });
    vi.stubGlobal("Deno", { permissions: { querySync } });
    expect(await warningsOf()).toBe("");
  });
});
