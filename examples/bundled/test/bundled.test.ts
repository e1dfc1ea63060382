import { execFile } from "node:child_process";
import { mkdir, mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { isSelected, openMariadb, openPostgres, openRedis, openZooKeeper } from "@dlock/testbed";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { bundlers } from "./bundlers.js";

/**
 * By default, the matrix is reduced: bundling all drivers takes rollup and webpack many seconds, and needs two more
 * servers.
 */
const isShortRun = !process.env["DLOCK_TEST_ALL"];
const bundles = isShortRun ? ["esbuild.cjs"] : Object.keys(bundlers);

/** The bundles run in this folder, from which no `node_modules` can be resolved. */
let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "dlock-bundled-"));
  for (const name of bundles) await bundle("any-backend", name);
});
afterAll(() => rm(folder, { recursive: true }));

/** Bundles a program. Fails if the bundler warns about a dlock package. */
async function bundle(program: string, name: string): Promise<string> {
  const file = `${program}-${name}`;
  const source = fileURLToPath(new URL(`../src/${program}.js`, import.meta.url));
  const warnings = (await bundlers[name]?.(source, join(folder, file))) ?? ["there is no such bundler"];
  expect(warnings.filter((warning) => !/node_modules\/\.pnpm/.test(warning))).toEqual([]);
  return file;
}

async function run(file: string, url: string): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [file, url], { cwd: folder, timeout: 200_000 });
  return stdout.trim();
}

describe("a single-file bundle takes a lock", () => {
  test.runIf(isSelected("redis")).each(Object.keys(bundlers))("on Redis, built as %s", async (name) => {
    const redis = await openRedis();
    onTestFinished(() => redis.stop());
    expect(await run(await bundle("redis", name), redis.url)).toBe("sold");
  });

  for (const [name, open] of [
    ["postgres", openPostgres],
    ["mariadb", openMariadb],
    ["zookeeper", openZooKeeper],
  ] as const) {
    test.runIf(isSelected(name) && (name === "postgres" || !isShortRun))(`on ${name}`, async () => {
      const server = await open();
      onTestFinished(() => server.stop());
      const url = name === "zookeeper" ? `${server.url}/locks` : server.url;
      for (const each of bundles) expect([each, await run(`any-backend-${each}`, url)]).toEqual([each, "sold"]);
    });
  }

  test("on SQLite, whose native driver stays outside the bundle", async () => {
    await mkdir(join(folder, "node_modules"));
    const driver = fileURLToPath(new URL("../node_modules/libsql", import.meta.url));
    await symlink(driver, join(folder, "node_modules/libsql"));
    for (const each of bundles) expect([each, await run(`any-backend-${each}`, "sqlite:a.db")]).toEqual([each, "sold"]);
    await rm(join(folder, "node_modules"), { recursive: true });
  });
});

test.each([
  ["@dlock/sql/postgres", "/pg/lib/", /mysql2|libsql|better-sqlite3|knex/],
  ["@dlock/redis/ioredis", "/ioredis/built/", /@redis/],
  ["@dlock/redis/node-redis", "/@redis/client/", /ioredis\/built/],
])("a bundle with %s includes no other drivers", async (entryPoint, driver, others) => {
  const contents = `import "${entryPoint}"; import "@dlock/sql/sqlite";`;
  const stdin = { contents, resolveDir: fileURLToPath(new URL(".", import.meta.url)) };
  const { metafile } = await build({ stdin, bundle: true, platform: "node", write: false, metafile: true });
  const inputs = Object.keys(metafile.inputs).join("\n");
  expect(inputs).toContain(driver);
  expect(inputs).not.toMatch(others);
});

test("a URL in a bundle fails with an error that explains the fix", async () => {
  const message = await run(await bundle("url", "esbuild.cjs"), "redis://localhost");
  expect(message).toContain("createLocks(redisProvider({ url }))");
});
