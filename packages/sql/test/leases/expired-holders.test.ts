import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createLocks, type LockProvider } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { knexOnFile } from "../helpers/application.js";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newTable, openServers } from "../helpers/server.js";
import { directory, open } from "../helpers/store.js";

const servers = (await openServers("postgres", "mariadb", "mysql")).map(({ name, database }) => ({
  name,
  connect: () => application(database.url),
  unitsPerMs: 1_000,
}));
const file = { name: "sqlite", connect: () => knexOnFile(join(directory(), "locks.db")), unitsPerMs: 1 };

/** Leaves a permit and a reader to expire, calls `reset`, and resolves with the warnings of their late releases. */
async function expireAfter(provider: LockProvider, reset: () => unknown, { withLiveHolder = false } = {}) {
  const [claim, codes] = [vi.spyOn(provider, "claim"), [] as string[]];
  await using locks = await createLocks(provider, { on: { warning: ({ code }) => codes.push(code) } });
  const left = [await locks.acquire("permit", { limit: 2 }), await locks.acquire("reader", { mode: "shared" })];
  const claims = claim.mock.results.map(({ value }) => value as LeaseClaim);
  const live = withLiveHolder ? await locks.acquire("permit", { limit: 2 }) : undefined;
  for (const lock of left) await lock.expireIn(30_000);
  await reset();
  // These are the calls that core makes when the leases have run out.
  await Promise.all([...claims.map((expired) => expired.release()), live?.release()]);
  return codes;
}

// Windows cannot delete an open file.
test.skipIf(process.platform === "win32")("a late release does not create a deleted SQLite file again", async () => {
  const folder = directory();
  const empty = () => readdirSync(folder).forEach((name) => rmSync(join(folder, name)));
  expect(await expireAfter(open(join(folder, "locks.db")), empty)).toEqual([]);
  expect(readdirSync(folder)).toEqual([]);
});

describe.each([...servers, file])("on $name", ({ name, connect, unitsPerMs }) => {
  async function setUp() {
    const [knex, table] = [connect(), newTable()];
    const holders = `${table}_holders`;
    const locks = await createLocks(openProvider(knex, { table }), { connect: true });
    onTestFinished(() => locks.close());
    const owners = () => knex(holders).orderBy("owner").pluck("owner");
    const abandon = (count: number) => {
      const expires = String((Date.now() - 60_000) * unitsPerMs);
      const row = { key: "busy", holder_group: "limit=2/gone", owner: "gone", token: 1, expires };
      const rows = Array.from({ length: count }, (_, index) => ({ ...row, claim: `gone-${index}` }));
      return knex.batchInsert(holders, rows, 100);
    };
    const useUntil = (rowCount: number) =>
      until(async () => {
        await locks.tryWithLock("busy", { limit: 2 }, () => {});
        return (await owners()).length <= rowCount;
      });
    return { knex, holders, locks, owners, abandon, useUntil };
  }

  test.each(["acquire", "tryAcquire"] as const)("an expired permit or reader of %s leaves no row", async (call) => {
    const { locks, owners } = await setUp();
    expect(await (await locks[call]("permit", { limit: 2 }))?.expireIn(300)).toBe(true);
    expect(await (await locks[call]("reader", { mode: "shared" }))?.expireIn(300)).toBe(true);
    await expect.poll(owners).toEqual([]);
  });

  test.each(["DELETE FROM", "DROP TABLE"])(
    "a late release after %s creates nothing, and does not warn",
    async (sql) => {
      const [knex, table] = [connect(), newTable()];
      const reset = async () => {
        for (const emptied of [`${table}_holders`, table]) await knex.raw(`${sql} ${emptied}`);
      };
      expect(await expireAfter(openProvider(knex, { table }), reset)).toEqual([]);
      if (sql === "DROP TABLE") expect(await knex.schema.hasTable(table)).toBe(false);
      else expect(await knex(table)).toEqual([]);
    },
  );

  test("a live holder that is released beside an expired one warns of a reset", async () => {
    const [knex, table] = [connect(), newTable()];
    const reset = () => Promise.all([knex(`${table}_holders`).delete(), knex(table).delete()]);
    expect(await expireAfter(openProvider(knex, { table }), reset, { withLiveHolder: true })).toContain("TABLE_RESET");
  });

  test("the claim of a permit that is left for a day need not stay in memory", async () => {
    const provider = openProvider(connect(), { table: newTable() });
    const claim = vi.spyOn(provider, "claim");
    const locks = await createLocks(provider);
    onTestFinished(() => locks.close());
    const permit = await locks.acquire("quota", { limit: 2 });
    const forget = vi.spyOn(claim.mock.results[0]?.value as { forget: NonNullable<LeaseClaim["forget"]> }, "forget");

    await permit.expireIn(86_400_000);

    await vi.waitFor(() => expect(forget).toHaveResolvedWith(true));
    expect((await locks.inspect("quota")).holders).toHaveLength(1);
  });

  test("a busy key loses the expired rows of other processes, and keeps its holder", async () => {
    const { locks, owners, abandon, useUntil } = await setUp();
    await locks.acquire("busy", { limit: 2, owner: "holder" });
    await abandon(1_500);
    await useUntil(1);
    expect(await owners()).toEqual(["holder"]);
  });

  test.runIf(name !== "sqlite")("a locked row does not keep the other expired rows", async () => {
    const { knex, holders, locks, owners, abandon, useUntil } = await setUp();
    // The attempts are refused, because on MySQL a grant itself waits for all rows of its key.
    for (const owner of ["first", "second"]) await locks.acquire("busy", { limit: 2, owner });
    await abandon(100);
    await knex.transaction(async (trx) => {
      await trx(holders).where({ key: "busy", claim: "gone-0" }).forUpdate();
      await useUntil(3);
    });
    expect(await owners()).toEqual(["first", "gone", "second"]);
  });
});
