import { createLocks } from "@dlock/core";
import { schema } from "@dlock/sql";
import { addPostgresUser, isSelected, startPostgres } from "@dlock/testbed";
import { afterAll, describe, expect, test } from "vitest";
import { newTable } from "../helpers/server.js";

describe.runIf(isSelected("postgres"))("with default privileges for the roles of an HTTP API", async () => {
  const database = await startPostgres();
  afterAll(() => database.stop());
  const app = await addPostgresUser(database);
  await database.query(`CREATE ROLE anon; CREATE ROLE authenticated; CREATE ROLE service LOGIN;
    CREATE SCHEMA "it's; odd" AUTHORIZATION app;
    ALTER DEFAULT PRIVILEGES FOR ROLE app, CURRENT_USER GRANT ALL ON TABLES TO anon, authenticated, service`);

  /** The roles that may delete from any of the tables whose names begin with `table`. */
  async function writersOf(table: string): Promise<unknown[]> {
    const rows = await database.query(`SELECT DISTINCT rolname FROM pg_roles, pg_class
      WHERE rolname IN ('anon', 'authenticated', 'service') AND relkind = 'r' AND relname ~ '^${table}(_[a-z]+)?$'
        AND has_table_privilege(rolname, pg_class.oid, 'DELETE') ORDER BY 1`);
    return rows.map((row) => row["rolname"]);
  }

  describe.each(["version", "for-update", "advisory"] as const)("and the strategy %s", (strategy) => {
    test("dlock closes its new tables to them, but not to another service, and not a second time", async () => {
      const table = newTable();
      const use = async () => {
        await using locks = await createLocks({ url: app, table, strategy });
        await locks.withLock("key", { mode: "shared" }, () => {});
      };
      await use();
      expect(await writersOf(table)).toEqual(["service"]);
      await database.query(`GRANT ALL ON ${table} TO anon`);
      await use();
      expect(await writersOf(table)).toEqual(["anon", "service"]);
    });

    test("so does the SQL of schema(), also if it is split at each semicolon", async () => {
      const table = newTable();
      for (const statement of schema("postgres", table, strategy).split(";")) await database.query(statement);
      expect(await writersOf(table)).toEqual(["service"]);
    });
  });

  test("a schema's name stays text", async () => {
    const table = newTable();
    await database.query(schema("postgres", table, "version", "it's; odd"));
    expect(await writersOf(table)).toEqual(["service"]);
  });
});
