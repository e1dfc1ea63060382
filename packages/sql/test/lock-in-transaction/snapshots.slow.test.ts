import { createLocks } from "@dlock/core";
import { lockInTransaction, mysql2Executor, type TransactionLockOptions } from "@dlock/sql";
import { sleep } from "@dlock/testbed/kit";
import type { Knex } from "knex";
import mysql from "mysql2/promise";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, newTable, openServers } from "../helpers/server.js";

const refusal = { code: "LOCK_CONFIG", field: "trx", message: expect.stringContaining("checkSnapshot: false") };

describe.each(await openServers("mariadb", "mysql"))("the snapshot of a transaction on $name", ({ name, database }) => {
  describe.each(["version", "for-update"])("with %s", (strategy) => {
    async function open() {
      const [table, log] = [newTable(), newTable()];
      await database.query(`CREATE TABLE ${table} AS SELECT 0 AS n`);
      await database.query(`CREATE TABLE ${log} (n int)`);
      const knex = application(database.url, { pool: { min: 0, max: 5 } });
      const locks = await createLocks(`${database.url}?strategy=${strategy}&table=${newTable()}`, { connect: true });
      onTestFinished(() => locks.close());
      const read = async (db: Knex) => Number((await db(table).first()).n);
      const change = async (db: Knex = knex) => db(table).increment("n", 1);
      const take = (trx: Knex.Transaction, keys: string | string[], options?: Partial<TransactionLockOptions>) =>
        lockInTransaction(trx, keys, { locks, waitTimeout: 20_000, ...options });
      /** Another holder changes the row just before the transaction asks for the key. */
      const lock = (trx: Knex.Transaction, key: string) =>
        locks.withLock(key, () => change()).then(() => take(trx, key));
      const write = async (trx: Knex) => trx(log).insert({ n: 1 });
      /** Checks that the first plain read after `program` is current, even of a change that follows the locks. */
      const run = (program: (trx: Knex.Transaction) => Promise<unknown>, isolationLevel?: Knex.IsolationLevels) =>
        knex.transaction(async (trx) => {
          await program(trx);
          await change();
          expect(await read(trx)).toBe(await read(knex));
        }, isolationLevel && { isolationLevel });
      return { table, knex, locks, read, change, take, lock, write, run };
    }

    test("a lock after a read is refused, also the second key and an array", async () => {
      const { read, take, lock, run } = await open();
      await expect(run((trx) => read(trx).then(() => lock(trx, "a")))).rejects.toMatchObject(refusal);
      await expect(run((trx) => read(trx).then(() => take(trx, ["a", "b"])))).rejects.toMatchObject(refusal);
      const secondKey = async (trx: Knex.Transaction) => {
        await lock(trx, "a");
        await read(trx);
        await lock(trx, "b");
      };
      await expect(run(secondKey)).rejects.toMatchObject(refusal);
    });

    test.runIf(name === "mysql")("a second call for a refused key is refused too", async () => {
      const { knex, read, take } = await open();
      await knex.transaction(async (trx) => {
        await read(trx);
        await expect(take(trx, "a")).rejects.toMatchObject(refusal);
        await expect(take(trx, "a")).rejects.toMatchObject(refusal);
      });
    });

    test.runIf(name === "mysql")("an abort during the check rejects the call, which then sends nothing", async () => {
      const { knex, read, take } = await open();
      const controller = new AbortController();
      const sentLate: string[] = [];
      const program = async (trx: Knex.Transaction) => {
        await read(trx);
        trx.on("query", ({ sql }: { sql: string }) => {
          if (controller.signal.aborted) sentLate.push(sql);
          else if (sql.includes(" AS seen ")) controller.abort(new Error("aborted"));
        });
        await expect(take(trx, "a", { signal: controller.signal })).rejects.toThrow("aborted");
        await sleep(300);
        expect(sentLate).toEqual([]);
      };
      await knex.transaction(program, { isolationLevel: "read committed" });
    });

    test("a read during the wait is refused", async () => {
      const { knex, locks, read, take } = await open();
      const holder = await locks.acquire("a");
      const readDuringWait = async (trx: Knex.Transaction) => {
        const waiting = take(trx, "a");
        await sleep(200);
        // With for-update, the connection is busy until the wait in the server times out.
        await read(trx);
        await holder.release();
        await waiting;
      };
      await expect(knex.transaction(readDuringWait)).rejects.toMatchObject(refusal);
    });

    test.each([
      { before: "nothing", level: "repeatable read", isRefused: false },
      { before: "read", level: "repeatable read", isRefused: true },
      { before: "write", level: "repeatable read", isRefused: name === "mysql" },
      { before: "read", level: "read committed", isRefused: false },
    ] as const)("a long wait behind a transaction, after $before at $level", async ({ before, level, isRefused }) => {
      const { knex, read, change, take, write, run } = await open();
      const holder = await knex.transaction();
      await take(holder, "a");
      await change(holder);
      const steps = { nothing: async () => {}, read, write };
      const waited = run((trx) => steps[before](trx).then(() => take(trx, "a")), level).catch((error) => error);
      // By then, the waiter blocks on the row.
      await sleep(3_000);
      await holder.commit();
      expect(await waited).toEqual(isRefused ? expect.objectContaining(refusal) : undefined);
    });

    test("several locks with writes between them leave no snapshot", async () => {
      const { take, lock, write, run } = await open();
      await run(async (trx) => {
        for (const key of "abc") await lock(trx, key).then(() => write(trx));
        await Promise.all([take(trx, "d"), take(trx, ["f", "e", "a"])]);
      });
    });

    test("a write before the first lock is refused only on MySQL, whose check would leave a snapshot", async () => {
      const { lock, write, run } = await open();
      const outcome = await run((trx) => write(trx).then(() => lock(trx, "a"))).catch((error) => error);
      expect(outcome).toEqual(name === "mysql" ? expect.objectContaining(refusal) : undefined);
    });

    test("a read is allowed before a key that is held already, and with checkSnapshot: false", async () => {
      const { knex, read, take } = await open();
      await knex.transaction(async (trx) => {
        await take(trx, "a");
        const before = await read(trx);
        await take(trx, "a");
        await take(trx, "b", { checkSnapshot: false });
        expect(await read(trx)).toBe(before);
      });
    });

    test.each(["read committed", "serializable"] as const)("any order is allowed at %s", async (isolationLevel) => {
      const { knex, locks, read, take, write } = await open();
      const program = async (trx: Knex.Transaction) => {
        for (const key of "abc") {
          await read(trx);
          await write(trx);
          await take(trx, key);
        }
        expect(await locks.tryAcquire("a")).toBeUndefined();
      };
      await knex.transaction(program, { isolationLevel });
    });

    test("a transaction at serializable can begin with several locks", async () => {
      const { take, run } = await open();
      await run((trx) => take(trx, ["a", "b"]).then(() => take(trx, "c")), "serializable");
    });

    test("one executor serves consecutive transactions, and the later one is checked too", async () => {
      const { table, locks, change } = await open();
      const connection = await mysql.createConnection(database.url.replace("mariadb:", "mysql:"));
      onTestFinished(() => connection.end());
      await connection.query("BEGIN");
      const executor = mysql2Executor(connection);
      await lockInTransaction(executor, "a", { locks });
      await connection.query("COMMIT AND CHAIN");
      await connection.query(`SELECT n FROM ${table}`);
      await locks.withLock("a", () => change());
      await expect(lockInTransaction(executor, "a", { locks })).rejects.toMatchObject(refusal);
    });
  });
});
