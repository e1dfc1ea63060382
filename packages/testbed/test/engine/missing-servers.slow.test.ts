import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { runVitest } from "../run-vitest.js";

/** No program exists, Docker is not looked for, and the user is not root, so nothing can be installed. */
const withoutServers = {
  CI: "",
  DLOCK_TEST_BACKENDS: "",
  DLOCK_TEST_MISSING: "",
  DLOCK_TEST_ENGINE: "local",
  NODE_OPTIONS: "--import=data:text/javascript,process.getuid=()=>1000",
  ...Object.fromEntries(
    ["REDIS", "ZOOKEEPER", "POSTGRES", "PGBOUNCER", "MARIADB", "MONGODB"].flatMap((backend) => [
      [`DLOCK_BIN_${backend}`, `no-${backend.toLowerCase()}`],
      [`DLOCK_TEST_${backend}_URL`, ""],
    ]),
  ),
};
const imports = `import { test } from "vitest";
  import { isSelected, startRedis } from ${JSON.stringify(join(import.meta.dirname, "../../dist/index.js"))};`;
const plainTest = `${imports} test("needs no server", () => {});`;
const redisTest = `${plainTest} test.runIf(isSelected("redis"))("needs Redis", { retry: 0 }, () => startRedis());`;

describe("on a machine without servers", () => {
  test("a run passes, and ends with the backends that it left out and how to install them", async () => {
    const { status, output } = await runVitest(redisTest, withoutServers);
    expect(output.trimEnd().split("\n").slice(-4)).toEqual([
      "1 passed, 0 failed; the rest",
      "Not tested, because their servers are not installed: redis, zookeeper, postgres, pgbouncer, mariadb, mongodb.",
      expect.stringMatching(/^To test them, .*install .*redis.*zookeeper.*postgres.*pgbouncer.*mariadb/),
      "Also install no-mongodb, or start Docker",
    ]);
    expect(status).toBe(0);
  });

  test.each([
    ["in CI", { CI: "true" }, []],
    ["if DLOCK_TEST_BACKENDS names the backend", { DLOCK_TEST_BACKENDS: "redis" }, []],
    ["if it names the package of the backend", {}, ["it.test", "packages/redis/"]],
  ])("a run fails %s, before its first test and without a stack trace", async (_, variables, filters) => {
    const { status, output } = await runVitest(plainTest, { ...withoutServers, ...variables }, ...filters);
    expect(output).toMatch(/there is no no-redis .*install/);
    expect(output).not.toMatch(/passed|No test files|^ +at /m);
    expect(status).toBe(1);
  });

  test("a run fails if all its tests need a missing server", async () => {
    const onlyRedis = `${imports} test.runIf(isSelected("redis"))("needs Redis", () => startRedis());`;
    const { status, output } = await runVitest(onlyRedis, withoutServers, "it.test");
    expect(output).toMatch(/no test ran[^]*Not tested.*redis/);
    expect(status).toBe(1);
  });

  test("in CI, a run of one file fails only if that file needs a server", async () => {
    const inCi = { ...withoutServers, CI: "true" };
    expect(await runVitest(plainTest, inCi, "it.test")).toMatchObject({ status: 0 });
    expect(await runVitest(redisTest, inCi, "it.test")).toMatchObject({
      status: 1,
      output: expect.stringContaining("there is no no-redis"),
    });
  });
});
