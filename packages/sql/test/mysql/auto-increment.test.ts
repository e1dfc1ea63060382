import type { AcquireOptions } from "@dlock/core";
import type { Strategy } from "@dlock/sql";
import { describe, expect, test } from "vitest";
import { locksOf, openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";

const variants: readonly [Strategy, AcquireOptions][] = [
  ["version", {}],
  ["version", { mode: "shared" }],
  ["for-update", {}],
  ["for-update", { mode: "shared" }],
  ["advisory", {}],
];

describe.each(await openServers("mariadb", "mysql"))("an AUTO_INCREMENT column on $name", ({ database }) => {
  async function setUp(strategy: Strategy, firstId: string) {
    const table = newTable();
    const open = () => locksOf(openProvider(database.url, { table, strategy }));
    const locks = await open();
    const first = await locks.withLock("k", (lock) => lock.fencingToken);
    await database.query(`ALTER TABLE ${table} ADD COLUMN id BIGINT NOT NULL AUTO_INCREMENT UNIQUE`);
    await database.query(`ALTER TABLE ${table} AUTO_INCREMENT = ${firstId}`);
    const sweep = () => database.query(`DELETE FROM ${table} WHERE \`key\` = 'k'`);
    return { open, locks, first, sweep };
  }

  describe.each(["10", "5000000000000", "4000000000000000000"])("that begins at %s", (firstId) => {
    test.for(variants)("does not replace the token of a new row with %j", async ([strategy, options]) => {
      const { locks, first, sweep } = await setUp(strategy, firstId);
      const next = () => locks.withLock("k", options, (lock) => lock.fencingToken);
      await sweep();
      const tokens = [first, await next(), await next()];
      expect(tokens).toEqual([...new Set(tokens)].toSorted((a, b) => Number(a - b)));
    });
  });

  test("does not replace the token of an advisory lock that has waited", async () => {
    const { open, locks, sweep } = await setUp("advisory", "10");
    const holder = await locks.acquire("k");
    const waiting = (await open()).withLock("k", (lock) => lock.fencingToken);
    const findWait = `SELECT 1 FROM information_schema.processlist WHERE state = 'User lock'`;
    await expect.poll(() => database.query(findWait)).not.toEqual([]);
    await sweep();
    await holder.release();
    expect(await waiting).toBeGreaterThan(holder.fencingToken);
  });
});
