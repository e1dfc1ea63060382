import type { Locks } from "@dlock/core";
import { lockInTransaction, schema as schemaSql, type SqlOptions, type Strategy } from "@dlock/sql";
import { describe, expect, test } from "vitest";
import { as, freshDatabase, grantsIn, locksOf, newRole, openProvider } from "../helpers/fresh-database.js";
import { application, openServers } from "../helpers/server.js";

const strategies = ["version", "for-update", "advisory"] as const satisfies readonly Strategy[];

/** Needs every table of the strategy. */
async function useAllTables(locks: Locks): Promise<void> {
  for (const mode of ["exclusive", "shared"] as const) {
    const { holders } = await locks.withLock("key", { mode }, () => locks.inspect("key"));
    expect(holders).toHaveLength(1);
  }
}

describe.each(await openServers("postgres"))("on $name", (server) => {
  describe.each(strategies)("under %s, the GRANT in a permission error is enough", (strategy) => {
    async function setUp(schema = "dlock", table = "dlock_leases") {
      const [fresh, role] = [await freshDatabase(server), await newRole(server)];
      await fresh.query(`CREATE SCHEMA "${schema}"`);
      const options: SqlOptions = { strategy, schema, table };
      /** Runs the advice of the first error as an administrator, and resolves with it. */
      async function followAdvice(use: () => Promise<unknown>): Promise<string> {
        const error = await use().catch((failure: unknown) => failure);
        expect(error).toMatchObject({ code: "LOCK_CONFIG" });
        const grants = grantsIn(error, role);
        await fresh.query(...grants);
        await use();
        return grants.join("; ");
      }
      const url = as(role, fresh.url);
      const useAsRole = async () => useAllTables(await locksOf(openProvider(url, options)));
      const migrate = () => fresh.query(schemaSql("postgres", table, strategy, schema));
      return { fresh, role, url, options, followAdvice, useAsRole, migrate };
    }

    test.each([
      ["dlock", "dlock_leases"],
      ["My locks", "Leases"],
      ["user", "order"],
    ])("for the tables of a migration, in the schema %o with the name %o", async (schema, table) => {
      const { followAdvice, useAsRole, migrate } = await setUp(schema, table);
      await migrate();
      expect(await followAdvice(useAsRole)).not.toContain("CREATE");
    });

    test("for an empty schema", async () => {
      const { followAdvice, useAsRole } = await setUp("user");
      await followAdvice(useAsRole);
    });

    test("for the tables that another login has created so far", async () => {
      const { fresh, role, options, followAdvice, useAsRole } = await setUp();
      await fresh.query(`GRANT USAGE ON SCHEMA dlock TO ${role}`);
      await (await locksOf(openProvider(fresh.url, options))).withLock("key", () => {});
      await followAdvice(useAsRole);
    });

    test("for a role that may use only the lease table", async () => {
      const { fresh, role, followAdvice, useAsRole, migrate } = await setUp();
      await migrate();
      await fresh.query(`GRANT USAGE ON SCHEMA dlock TO ${role}`, `GRANT ALL ON dlock.dlock_leases TO ${role}`);
      await followAdvice(useAsRole);
    });

    // An advisory lock in a transaction needs no table.
    describe.runIf(strategy !== "advisory")("for lockInTransaction", () => {
      test("under a login without permissions", async () => {
        const { url, options, followAdvice, migrate } = await setUp("user", "Leases");
        await migrate();
        const locks = openProvider(url, options);
        await followAdvice(() => application(url).transaction((trx) => lockInTransaction(trx, "key", { locks })));
      });

      // At a stricter level, `version` takes other statements, and `for-update` refuses the transaction.
      const levels = ["read committed", "repeatable read"] as const;
      test.each(strategy === "version" ? levels : levels.slice(0, 1))(
        "after SET ROLE at %s",
        async (isolationLevel) => {
          const { fresh, role, options, followAdvice, migrate } = await setUp("user", "Leases");
          await migrate();
          const knex = application(fresh.url, { pool: { min: 0, max: 2 } });
          await followAdvice(() =>
            knex.transaction(
              async (trx) => {
                await trx.raw(`SET LOCAL ROLE ${role}`);
                await lockInTransaction(trx, "key", { locks: openProvider(knex, options) });
              },
              { isolationLevel },
            ),
          );
        },
      );
    });
  });
});
