import { createLocks, type Lock, LockBackendError } from "@dlock/core";
import { lockedTransaction, lockInTransaction } from "@dlock/sql";
import type { Knex } from "knex";
import mysql from "mysql2/promise";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, newTable, openServers } from "../helpers/server.js";

type Task = (trx: Knex.Transaction, lock: Lock) => Promise<unknown>;

describe.each(await openServers("postgres", "mariadb", "mysql"))("the outcome on $name", ({ database, postgres }) => {
  async function setUp(afterCommit: () => unknown = () => {}) {
    const [knex, table, locks] = [application(database.url), newTable(), await createLocks("memory:")];
    onTestFinished(() => locks.close());
    await database.query(`CREATE TABLE ${table} (id int PRIMARY KEY)`);
    const wrapper = {
      async transaction<Result>(scope: (trx: Knex.Transaction) => Promise<Result>): Promise<Result> {
        const result = await knex.transaction(scope);
        await afterCommit();
        return result;
      },
    };
    const pay = (task?: Task, options = {}) =>
      lockedTransaction(locks, wrapper, table, options, async (trx, lock) => {
        await trx(table).insert({ id: 1 });
        await task?.(trx, lock);
      });
    return { knex, wrapper, locks, table, pay, countRows: async () => (await knex(table)).length };
  }
  const tooLittleLeft = { ttl: 60_000, margin: 120_000 };

  test("is rolled-back if the lock is not free, or ends too soon", async () => {
    const { locks, table, pay, countRows } = await setUp();
    await expect(pay(undefined, tooLittleLeft)).rejects.toMatchObject({
      code: "LOCK_LOST",
      transactionOutcome: "rolled-back",
    });
    await locks.acquire(table);
    await expect(pay(undefined, { waitTimeout: 0 })).rejects.toMatchObject({
      code: "LOCK_TIMEOUT",
      transactionOutcome: "rolled-back",
    });
    expect(await countRows()).toBe(0);
  });

  test("is committed if the lock is lost after the COMMIT, and unknown for a transaction around that one", async () => {
    const loseAfterCommit = async (): Promise<void> => {
      const { locks, pay, countRows } = await setUp((): Promise<void> => locks.close());
      const paying = pay();
      await Promise.allSettled([paying]);
      expect(await countRows()).toBe(1);
      return paying;
    };
    await expect(loseAfterCommit()).rejects.toMatchObject({ code: "LOCK_LOST", transactionOutcome: "committed" });
    await expect((await setUp()).pay(loseAfterCommit)).rejects.toMatchObject({ transactionOutcome: "unknown" });
  });

  test("is unknown if the connection fails during the COMMIT", async () => {
    const { pay } = await setUp(() => Promise.reject(Object.assign(new Error("reset"), { code: "ECONNRESET" })));
    await expect(pay()).rejects.toMatchObject({ code: "LOCK_BACKEND", transactionOutcome: "unknown" });
  });

  test("is not taken over from another transaction that fails after the COMMIT", async () => {
    const other = await setUp();
    const failure = new LockBackendError("refused", { noEffect: true });
    const { pay, countRows } = await setUp(() => other.pay(() => Promise.reject(failure)));
    await expect(pay()).rejects.toMatchObject({ transactionOutcome: "unknown" });
    expect(await countRows()).toBe(1);
  });

  test.runIf(postgres)("stays unknown if a wrapper repeats the task after a COMMIT, and that run fails", async () => {
    const { knex, locks, table, countRows } = await setUp();
    const repeating = {
      transaction: <Result>(scope: (trx: Knex.Transaction) => Promise<Result>) =>
        knex.transaction(scope).then(() => knex.transaction(scope)),
    };
    const paying = lockedTransaction(locks, repeating, table, (trx) =>
      Promise.allSettled([trx(table).insert({ id: 1 })]),
    );
    await expect(paying).rejects.toMatchObject({ transactionOutcome: "unknown" });
    expect(await countRows()).toBe(1);
  });

  test.each(["knex", "a wrapper", "a pool"])(
    "tells whether DDL had committed when the task throws: %s",
    async (library) => {
      const { knex, wrapper, locks, table, countRows } = await setUp();
      const pool = postgres ? new pg.Pool({ connectionString: database.url }) : mysql.createPool(database.url);
      onTestFinished(() => pool.end());
      const failAfter = (sql: string) => {
        const task = async (run: (text: string) => Promise<unknown>, lock: Lock) => {
          await run(`INSERT INTO ${table} VALUES (1)`);
          await run(sql);
          lock.throwIfLost(2 * lock.ttl);
        };
        return library === "a pool"
          ? lockedTransaction(locks, pool as pg.Pool, table, (client, lock) => task((text) => client.query(text), lock))
          : lockedTransaction(locks, library === "knex" ? knex : wrapper, table, (trx: Knex.Transaction, lock) =>
              task((text) => trx.raw(text), lock),
            );
      };
      await expect(failAfter("SELECT 1")).rejects.toMatchObject({
        code: "LOCK_LOST",
        transactionOutcome: "rolled-back",
      });
      await expect(failAfter(`CREATE TABLE ${newTable()} (id int)`)).rejects.toMatchObject({
        code: "LOCK_LOST",
        transactionOutcome: postgres ? "rolled-back" : "unknown",
      });
      expect(await countRows()).toBe(postgres ? 0 : 1);
    },
  );

  test("is not added to the task's own error", async () => {
    const { pay } = await setUp();
    await expect(pay(() => Promise.reject(new Error("declined")))).rejects.not.toHaveProperty("transactionOutcome");
  });

  describe.runIf(!postgres)("through a knex wrapper", () => {
    const createTable: Task = (trx) => trx.raw(`CREATE TABLE ${newTable()} (id int)`);

    test("DDL succeeds, and is never reported as rolled back", async () => {
      const { pay, countRows } = await setUp();
      await pay(createTable);
      expect(await countRows()).toBe(1);
      await expect((await setUp()).pay(createTable, tooLittleLeft)).rejects.toMatchObject({
        transactionOutcome: "unknown",
      });
    });

    test("a deadlock that the task catches is still reported", async () => {
      const { knex, table, pay } = await setUp();
      const rival = await knex.transaction();
      // The server rolls back the transaction that has written less.
      await rival(table).insert(Array.from({ length: 50 }, (_, index) => ({ id: index + 2 })));
      const paying = pay((trx) => Promise.allSettled([rival(table).insert({ id: 1 }), trx(table).insert({ id: 2 })]));
      await Promise.allSettled([paying]);
      await rival.commit();
      await expect(paying).rejects.toMatchObject({
        code: "LOCK_BACKEND",
        transactionOutcome: "unknown",
      });
    });
  });
});

test("a promise in place of the locks is refused with its cause", async () => {
  const pending = createLocks("memory:");
  onTestFinished(async () => (await pending).close());
  const database = { transaction: () => expect.fail("a transaction began") };
  for (const keys of ["a", ["a", "b"]]) {
    await expect(lockedTransaction(pending as never, database, keys as string, () => {})).rejects.toMatchObject({
      code: "LOCK_CONFIG",
      field: "locks",
      message: "locks is a promise. Await createLocks() before you pass its result.",
    });
  }
  await expect(lockInTransaction({} as never, "a", { locks: pending as never })).rejects.toThrow("Await createLocks()");
});
