// These tests also fail if a library drops an undocumented member by which dlock finds its dialect or its transaction.
import { createLocks } from "@dlock/core";
import {
  conditionalUpdate,
  fencedUpdate,
  type LibraryTransaction,
  lockedTransaction,
  lockInTransaction,
  optimisticUpdate,
  type RowDatabase,
  sqlFragment,
  sqlProvider,
  StaleTokenError,
} from "@dlock/sql";
import { CamelCasePlugin, type Kysely } from "kysely";
import { type DataSource, Repository } from "typeorm";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newKey, newTable } from "../helpers/server.js";
import { libraries } from "./libraries.js";

type Own = LibraryTransaction & RowDatabase;
type Work = (trx: Own) => Promise<unknown>;

const all = (await libraries()).filter(({ instance }) => instance !== undefined);
const undone = new Error("undone");

describe.each(all)("$title", (library) => {
  const { title, dialect, db } = library;
  const transaction = (work: Work) => library.native.transaction((trx) => work(trx as Own));
  const run = (trx: Own, sql: string) => library.executorOf(trx).run(sql, []);
  const strategies = ["version", "for-update"] as const;

  /** Uses the library's own savepoints where its transaction has a method for them. */
  async function inSavepoint(trx: Own, work: Work): Promise<unknown> {
    const methods = trx as unknown as Record<"transaction" | "$transaction", (work: Work) => Promise<unknown>>;
    if ("$transaction" in trx) return methods.$transaction(work);
    if (!library.isDriver && !title.startsWith("Kysely")) return methods.transaction(work);
    await run(trx, "SAVEPOINT helper");
    return work("withoutPlugins" in trx ? (trx.withoutPlugins() as Own) : trx).catch(async (error: unknown) => {
      await run(trx, "ROLLBACK TO SAVEPOINT helper");
      throw error;
    });
  }

  async function openStock() {
    const table = newTable();
    await db.run(`CREATE TABLE ${table} (id int PRIMARY KEY, units int, version int, fence bigint)`, []);
    await db.run(`INSERT INTO ${table} VALUES (1, 10, 1, NULL)`, []);
    const place = { table, key: { id: 1 } };
    const units = async () => {
      const [row] = (await db.run(`SELECT units FROM ${table}`, [])).rows as { units: unknown }[];
      return Number(row?.units);
    };
    /** Leaves five units. */
    const update = async (own: Own) => {
      const fenced = { ...place, fence: "fence" };
      await fencedUpdate(own, fenced, { fencingToken: 2n }, { units: 8 });
      await expect(fencedUpdate(own, fenced, { fencingToken: 1n }, {})).rejects.toBeInstanceOf(StaleTokenError);
      const sell = () => conditionalUpdate(own, { ...place, when: { units: 8 } }, { units: sqlFragment`units - ${3}` });
      expect([await sell(), await sell()]).toEqual([true, false]);
      const versioned = optimisticUpdate(own, { ...place, version: "version" }, (row) => ({ units: row["units"] }));
      if (title === "Prisma 8") await expect(versioned).rejects.toThrow("does not support Prisma 8");
      else expect(await versioned).toMatchObject({ units: 5, version: 2 });
    };
    return { units, update };
  }

  const openLocks = (strategy: (typeof strategies)[number]) =>
    createLocks(openProvider(library.pool, { strategy }), { waitTimeout: 20_000 });

  test("updates rows through its instance or pool, which cannot own a lock", async () => {
    const { units, update } = await openStock();
    await update(library.instance as Own);
    expect(await units()).toBe(5);
    const locking = lockInTransaction(library.instance as Own, "k", { locks: openProvider(library.pool) });
    await expect(locking).rejects.toThrow("There is no open transaction");
  });

  test("updates rows in its transaction, and rolls them back with it", async () => {
    const { units, update } = await openStock();
    await expect(transaction((trx) => update(trx).then(() => Promise.reject(undone)))).rejects.toBe(undone);
    expect(await units()).toBe(10);
  });

  test("takes the object that lockedTransaction passes to its task", async () => {
    const { units, update } = await openStock();
    await using outer = await createLocks("memory:");
    await using locks = await openLocks("version");
    await lockedTransaction(outer, library.instance as never, "outer", async (trx) => {
      const key = newKey();
      await lockInTransaction(trx as Own, key, { locks });
      await inSavepoint(trx as Own, (inner) => lockInTransaction(inner, key, { locks, waitTimeout: 0 }));
      await update(trx as Own);
    });
    expect(await units()).toBe(5);
  });

  test.each(strategies)("with %s, a savepoint shares the locks of its transaction", async (strategy) => {
    await using locks = await openLocks(strategy);
    const [outerKey, innerKey] = [newKey(), newKey()];
    await transaction(async (trx) => {
      await lockInTransaction(trx, outerKey, { locks });
      await inSavepoint(trx, async (inner) => {
        await lockInTransaction(inner, outerKey, { locks, waitTimeout: 0 });
        await lockInTransaction(inner, innerKey, { locks });
      });
      await lockInTransaction(trx, [outerKey, innerKey], { locks, waitTimeout: 0 });
      await lockInTransaction(library.executorOf(trx), innerKey, { locks, waitTimeout: 0 });
      expect([await locks.tryAcquire(outerKey), await locks.tryAcquire(innerKey)]).toEqual([undefined, undefined]);
    });
    await locks.withLock(innerKey, () => {});
  });

  // At READ COMMITTED, PostgreSQL itself grants a lock again. Prisma 8 and postgres.js do not identify a transaction.
  test.runIf(dialect === "postgres" && !/Prisma 8|postgres\.js/.test(title))(
    "a savepoint shares the lock of its transaction at REPEATABLE READ",
    async () => {
      await using locks = await openLocks("version");
      const key = newKey();
      await transaction(async (trx) => {
        await run(trx, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
        await lockInTransaction(trx, key, { locks });
        await inSavepoint(trx, (inner) => lockInTransaction(inner, key, { locks, waitTimeout: 0 }));
      });
    },
  );

  test.each(strategies)("with %s, a key whose savepoint was rolled back is locked anew", async (strategy) => {
    await using locks = await openLocks(strategy);
    const key = newKey();
    await transaction(async (trx) => {
      const undo: Work = (inner) => lockInTransaction(inner, key, { locks }).then(() => Promise.reject(undone));
      await expect(inSavepoint(trx, undo)).rejects.toBe(undone);
      await lockInTransaction(trx, key, { locks });
      // Only the transaction's lock on the row is left once a lease has expired.
      const table = strategy === "version" ? "dlock_leases" : "dlock_leases_rows";
      const column = dialect === "postgres" ? "key" : "`key`";
      const find = (clause: string) => db.run(`SELECT 1 AS one FROM ${table} WHERE ${column} = '${key}' ${clause}`, []);
      expect((await find("FOR UPDATE SKIP LOCKED")).rows).toEqual([]);
      expect(await locks.tryAcquire(key)).toBeUndefined();
    });
  });

  test.skipIf(library.isDriver)("is refused as the place of a provider, by its name", () => {
    expect(() => sqlProvider(library.instance as never)).toThrow(`${title.split(" ")[0]}. Pass { url }`);
  });

  test.runIf(title.startsWith("TypeORM"))("takes a query runner and a repository", async () => {
    const { units, update } = await openStock();
    await using locks = await openLocks("version");
    const runner = (library.instance as DataSource).createQueryRunner();
    onTestFinished(() => runner.release());
    const key = newKey();
    await runner.startTransaction();
    await lockInTransaction(runner, key, { locks });
    await lockInTransaction(new Repository("Stock", runner.manager), key, { locks, waitTimeout: 0 });
    await update(runner);
    expect([await locks.tryAcquire(key), await units()]).toEqual([undefined, 10]);
    await runner.commitTransaction();
    expect(await units()).toBe(5);
  });

  test.runIf(title.startsWith("Kysely"))("takes every object that derives from a transaction", async () => {
    await using locks = await openLocks("version");
    const trx = await (library.instance as Kysely<unknown>)
      .startTransaction()
      .setIsolationLevel("repeatable read")
      .execute();
    onTestFinished(() => trx.rollback().execute());
    const key = newKey();
    await lockInTransaction(trx.withSchema("other"), key, { locks });
    for (const derived of [trx, await trx.savepoint("helper").execute(), trx.withPlugin(new CamelCasePlugin())]) {
      await lockInTransaction(derived, key, { locks, waitTimeout: 0 });
    }
  });

  test.runIf(title.startsWith("Prisma on"))("takes an extended client", async () => {
    const { units, update } = await openStock();
    await update((library.instance as { $extends(extension: object): Own }).$extends({ client: {} }));
    expect(await units()).toBe(5);
  });
});
