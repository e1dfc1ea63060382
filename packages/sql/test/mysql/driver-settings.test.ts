import { fencedUpdate, lockInTransaction, mysql2Executor, optimisticUpdate, StaleTokenError } from "@dlock/sql";
import { createPool } from "mysql2/promise";
import { describe, expect, onTestFinished, test } from "vitest";
import { locksOf, openProvider } from "../helpers/fresh-database.js";
import { startPooler } from "../helpers/pooler.js";
import { application, newKey, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("mariadb", "mysql"))("the application's mysql2 on $name", ({ database }) => {
  describe.each([{ rowsAsArray: true }, { nestTables: true }, { nestTables: "_" }])("with %j", (shape) => {
    function connect() {
      const settings = { uri: database.url.replace("mariadb:", "mysql:"), ...shape };
      const pool = createPool(settings);
      onTestFinished(() => pool.end());
      return { pool, knex: application(database.url, { connection: settings }) };
    }

    test("a rollback frees the key of lockInTransaction", async () => {
      const { pool, knex } = connect();
      const [provider, key] = [openProvider(database.url), newKey()];
      const [locks, connection] = [await locksOf(provider), await pool.getConnection()];
      await connection.beginTransaction();
      const trx = await knex.transaction();
      onTestFinished(async () => void (trx.isCompleted() || (await trx.rollback())));
      for (const [executor, owner] of [
        [mysql2Executor(connection), connection],
        [trx, trx],
      ] as const) {
        await lockInTransaction(executor, key, { locks: provider });
        await owner.rollback();
        // On a server that is mistaken for a cluster, the key stays held for ten seconds.
        expect(await locks.withLock(key, { waitTimeout: 6_000 }, () => "held")).toBe("held");
      }
    });

    test("the row helpers read columns by name", async () => {
      const { pool, knex } = connect();
      const place = { table: newTable(), key: { id: 1 } };
      await database.query(`CREATE TABLE ${place.table} AS SELECT 1 AS id, 5 AS fence, 1 AS version, 10 AS stock`);
      for (const db of [mysql2Executor(pool), knex]) {
        const stale = fencedUpdate(db, { ...place, fence: "fence" }, { key: "key", fencingToken: 4n }, {});
        await expect(stale).rejects.toBeInstanceOf(StaleTokenError);
        await optimisticUpdate(db, { ...place, version: "version" }, (row) => ({ stock: Number(row["stock"]) - 1 }));
      }
      expect(await database.query(`SELECT stock FROM ${place.table}`)).toEqual([{ stock: 8 }]);
    });
  });

  test.each(["directly", "through a proxy"])("old rows are deleted despite sql_safe_updates, %s", async (route) => {
    const table = newTable();
    await openProvider(database.url, { table }).createSchema();
    await database.query(`INSERT INTO ${table} VALUES ('a', '', '', 1, 0, 1), ('b', '', '', 1, 0, 1)`);
    const afterCreate = (raw: { query(sql: string, done: unknown): void }, done: unknown) =>
      raw.query("SET sql_safe_updates = 1", done);
    const url = route === "directly" ? database.url : await startPooler(database);
    const locks = await locksOf(openProvider(application(url, { pool: { min: 0, afterCreate } }), { table }));
    for (const mode of ["exclusive", "shared"] as const) await locks.withLock("key", { mode }, () => {});
    await expect.poll(() => database.query(`SELECT 1 FROM ${table} WHERE day = 1`), { timeout: 10_000 }).toEqual([]);
  });
});
