import { createLocks } from "@dlock/core";
import { type SqlOptions, sqlProvider } from "@dlock/sql";
import { until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { newTable, openServers } from "../helpers/server.js";

const servers = await openServers("postgres", "mariadb", "mysql");

describe.each(servers)("TABLE_RESET on $name", ({ database }) => {
  function setUp() {
    const table = newTable();
    const open = async (options: SqlOptions = {}) => {
      const codes: string[] = [];
      const provider = sqlProvider({ url: database.url }, { ...options, table, emit: ({ code }) => codes.push(code) });
      const locks = await createLocks(provider, { ttl: 120_000, on: { warning() {} } });
      onTestFinished(() => locks.close().then(() => provider.close()));
      return { locks, provider, codes };
    };
    const reset = async (command: string) => {
      for (const name of [table, `${table}_holders`]) await database.query(`${command} ${name}`);
    };
    return { table, open, reset };
  }

  test.each([
    ["DROP TABLE", "exclusive", true],
    ["TRUNCATE", "exclusive", true],
    ["DELETE FROM", "exclusive", false],
    ["TRUNCATE", "shared", true],
  ] as const)("a waiter warns after %s (%s, queue: %s)", async (command, mode, queue) => {
    const { open, reset } = setUp();
    const [holder, { provider, codes }] = [await open(), await open({ queue })];
    await holder.locks.acquire("key");
    const waiter = provider.claim({ key: "key", id: "waiter", owner: "test", ttl: 1_000, mode, limit: 1, join: true });
    expect(await waiter.tryAcquire(performance.now() + 10_000)).toBeUndefined();
    await reset(command);
    await waiter.waitTurn?.(AbortSignal.timeout(10_000));
    expect(await waiter.tryAcquire(performance.now() + 10_000)).toBeTypeOf("bigint");
    await until(() => codes.length > 0);
    await waiter.release();
    expect(codes).toEqual(["TABLE_RESET"]);
  });

  test.each([
    ["release", "exclusive"],
    ["release", "shared"],
    ["renewal", "exclusive"],
  ] as const)("a holder warns at its %s after TRUNCATE (%s)", async (step, mode) => {
    const { open, reset } = setUp();
    const { locks, codes } = await open();
    const lock = await locks.acquire("key", { mode });
    await reset("TRUNCATE");
    if (step === "release") await lock.release();
    else await expect(lock.extend(60_000)).rejects.toMatchObject({ code: "LOCK_LOST" });
    await until(() => codes.length > 0);
    expect(codes).toEqual(["TABLE_RESET"]);
  });

  test.each(["version", "advisory", "for-update"] as const)("%s warns once about repeated drops", async (strategy) => {
    const { open, table } = setUp();
    const { locks, codes } = await open({ strategy });
    for (let round = 0; round < 3; round++) {
      await locks.withLock("key", () => {});
      await database.query(`DROP TABLE ${table}`);
    }
    expect(codes).toEqual(["TABLE_RESET"]);
  });

  test("a suite that truncates the tables between tests gets no warning", async () => {
    const { open, reset } = setUp();
    const { locks, codes } = await open();
    for (let round = 0; round < 3; round++) {
      const modes = ["exclusive", "exclusive", "shared", "shared"] as const;
      await Promise.all(modes.map((mode) => locks.withLock("key", { mode }, () => {})));
      await reset("TRUNCATE");
    }
    const later = await open();
    await later.locks.withLock("key", () => {});
    expect([...codes, ...later.codes]).toEqual([]);
  });
});
