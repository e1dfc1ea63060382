import { optimisticUpdate, pgExecutor, type SqlExecutor, sqlFragment } from "@dlock/sql";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { applications } from "../helpers/application.js";
import { newTable } from "../helpers/server.js";

describe.each(await applications())("optimisticUpdate on $name", (application) => {
  async function setUp() {
    const [knex, table] = [await application.knex(), newTable()];
    await knex.raw(`CREATE TABLE ${table} (id int PRIMARY KEY, stock int, sold int, seen timestamp NULL, version int)`);
    await knex(table).insert({ id: 1, stock: 5, sold: 0, version: 0 });
    return { knex, table, place: { table, key: { id: 1 }, version: "version" } };
  }

  test("returns the stored values of expressions", async () => {
    const { knex, table, place } = await setUp();
    const changes = { stock: sqlFragment`stock - 1`, sold: knex.select(knex.raw("7")), seen: knex.fn.now() };
    const json = JSON.stringify(await optimisticUpdate(knex, place, () => changes));
    expect(json).toBe(JSON.stringify(await knex(table).first()));
    expect(JSON.parse(json)).toMatchObject({ stock: 4, sold: 7, version: 1 });
  });

  test.runIf(application.name === "postgres").each(["UPDATE ?? SET stock = 0, version = 2", "DROP TABLE ??"])(
    "omits a computed column if %s follows the write",
    async (interference) => {
      const { knex, table, place } = await setUp();
      const pool = new pg.Pool({ connectionString: application.database?.url });
      onTestFinished(() => pool.end());
      const executor: SqlExecutor = {
        ...pgExecutor(pool),
        async run(sql, values) {
          const reply = await pgExecutor(pool).run(sql, values);
          if (sql.startsWith("UPDATE")) await knex.raw(interference, [table]);
          return reply;
        },
      };
      const row = await optimisticUpdate(executor, place, () => ({ stock: sqlFragment`stock - 1` }));
      expect(row).toEqual({ id: 1, sold: 0, seen: null, version: 1 });
    },
  );
});
