import { fork } from "node:child_process";
import { once } from "node:events";
import { createLocks, type Lock, type LockSet } from "@dlock/core";
import { type LockedTask, lockedTransaction, type LockedTransactionOptions } from "@dlock/sql";
import { sleep } from "@dlock/testbed/kit";
import type { Knex } from "knex";
import type { Pool } from "pg";
import { describe, expect, expectTypeOf, onTestFinished, test } from "vitest";
import { application, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("several keys on $name", ({ database }) => {
  async function setUp() {
    const [knex, table, locks] = [application(database.url), newTable(), await createLocks("memory:")];
    onTestFinished(() => locks.close());
    await database.query(`CREATE TABLE ${table} (id varchar(9) PRIMARY KEY, balance int)`);
    await database.query(`INSERT INTO ${table} VALUES ('a', 100), ('b', 100)`);
    const transfer = <Result>(options: LockedTransactionOptions, afterWrites: (set: LockSet) => Result) =>
      lockedTransaction(locks, knex, ["b", "a", "b"], options, async (trx, set) => {
        await trx(table).where({ id: "b" }).decrement("balance", 10);
        await trx(table).where({ id: "a" }).increment("balance", 10);
        return afterWrites(set);
      });
    const balances = () => knex(table).orderBy("id").pluck("balance");
    const countHolders = () => Promise.all(["a", "b"].map(async (key) => (await locks.inspect(key)).holders.length));
    return { knex, table, locks, transfer, balances, countHolders };
  }

  test("the task gets the set, and commits while all keys are held", async () => {
    const { transfer, balances, countHolders } = await setUp();
    const seen = await transfer({}, async (set) => [set.locks.map(({ key }) => key), await countHolders()]);
    expect(seen).toEqual([
      ["a", "b"],
      [1, 1],
    ]);
    expect(await balances()).toEqual([110, 90]);
    expect(await countHolders()).toEqual([0, 0]);
  });

  test("a key that is held leaves the others free, and the task does not run", async () => {
    const { locks, transfer, countHolders } = await setUp();
    await locks.acquire("b");
    const refused = transfer({ waitTimeout: 0 }, () => expect.fail("the task ran"));
    await expect(refused).rejects.toMatchObject({ code: "LOCK_TIMEOUT", key: "b", transactionOutcome: "rolled-back" });
    expect(await countHolders()).toEqual([0, 1]);
  });

  test.for([0, 1])("it rolls back if lock %i has less than the margin left", async (index) => {
    const { transfer, balances } = await setUp();
    const late = transfer({ ttl: 600_000, margin: 120_000 }, (set) => set.locks[index]?.extend(60_000));
    const key = ["a", "b"][index];
    await expect(late).rejects.toMatchObject({ code: "LOCK_LOST", key, transactionOutcome: "rolled-back" });
    expect(await balances()).toEqual([100, 100]);
  });

  test("it rolls back if the backend has given one of the locks to another client", async () => {
    const { knex, table, balances } = await setUp();
    const leases = newTable();
    const locks = await createLocks({ url: database.url, table: leases });
    onTestFinished(() => locks.close());
    const unaware = lockedTransaction(locks, knex, ["a", "b"], async (trx, set) => {
      await trx(table).update({ balance: 0 });
      // This is how the row looks after the backend has given the lock to another client.
      const taken = { claim: "other", version: knex.raw("version + 1") };
      await knex(leases).where({ key: set.locks[1]?.key }).update(taken);
      await sleep(60);
    });
    await expect(unaware).rejects.toMatchObject({ code: "LOCK_LOST", key: "b", transactionOutcome: "rolled-back" });
    expect(await balances()).toEqual([100, 100]);
  });

  test("a COMMIT without a reply is given up when one lock is lost, and the error names that lock", async () => {
    const { locks } = await setUp();
    const silent = {
      transaction: (scope: (trx: object) => Promise<unknown>) => scope({}).then(() => new Promise<never>(() => {})),
    };
    const options = { autoRenew: false, ttl: 600_000, margin: 0 };
    const stuck = lockedTransaction(locks, silent, ["a", "b"], options, (_, set) => set.locks[1]?.extend(1_000));
    await expect(stuck).rejects.toMatchObject({ code: "LOCK_LOST", key: "b", transactionOutcome: "unknown" });
  });

  test("opposite transfers from two processes neither deadlock nor lose an update", async () => {
    const { table, balances } = await setUp();
    const children = [
      ["a", "b", "60"],
      ["b", "a", "40"],
    ].map((args) => {
      const child = fork(new URL("../child/transfers.mjs", import.meta.url), [database.url, table, ...args], {
        execArgv: [],
      });
      onTestFinished(() => void child.kill("SIGKILL"));
      return child;
    });
    const exits = Promise.all(children.map(async (child) => (await once(child, "exit"))[0] as unknown));
    await Promise.all(children.map((child) => once(child, "message")));
    for (const child of children) child.send("go");
    expect(await exits).toEqual([0, 0]);
    expect(await balances()).toEqual([80, 120]);
  });
});

test("the task's type follows the keys, and a key of the type any still means one lock", async () => {
  await using locks = await createLocks("memory:");
  const database = { transaction: async <Result>(scope: (trx: object) => Promise<Result>) => await scope({}) };
  const hasKey = await lockedTransaction(locks, database, JSON.parse('"a"'), (_, lock) => {
    expectTypeOf(lock).toEqualTypeOf<Lock>();
    return "key" in lock;
  });
  expect(hasKey).toBe(true);
  // These calls are only compiled.
  expectTypeOf((pool: Pool, knex: Knex, keys: string[]) => [
    lockedTransaction(locks, pool, keys, (client, set) => client.query("SELECT $1", [set.locks.length])),
    lockedTransaction(locks, pool, ["a", "b"] as const, {}, (client, set) => client.query("", [set.locks])),
    lockedTransaction(locks, pool, JSON.parse(""), {}, (client, lock) => client.query(lock.key)),
    lockedTransaction<Knex.Transaction, number>(locks, knex, keys, (_, set) => set.locks.length),
  ]).toBeFunction();
  expectTypeOf<Parameters<typeof lockedTransaction>[2]>().toEqualTypeOf<string>();
  expectTypeOf<Parameters<typeof lockedTransaction>[4]>().toEqualTypeOf<LockedTask<unknown, unknown>>();
});
