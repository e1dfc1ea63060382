import type { Locks } from "@dlock/core";
import { lockInTransaction, type Strategy } from "@dlock/sql";
import { describe, expect, test } from "vitest";
import { as, freshDatabase, grantsIn, locksOf, newRole, openProvider } from "../helpers/fresh-database.js";
import { application, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("on $name", (server) => {
  /** Each database has its own privileges on the catalogs, so other tests do not notice. */
  async function hide(privilege: string, strategy: Strategy = "version") {
    const [fresh, role] = [await freshDatabase(server), await newRole(server)];
    await fresh.query(`GRANT CREATE ON SCHEMA public TO ${role}`, `REVOKE ${privilege} FROM PUBLIC`);
    const url = as(role, fresh.url);
    const open = (): Promise<Locks> => locksOf(openProvider(url, { strategy }));
    return { fresh, role, url, open };
  }

  test.each(["pg_database", "pg_db_role_setting"])("version works although %s is hidden", async (catalog) => {
    const { url, open } = await hide(`SELECT ON ${catalog}`);
    const [one, other] = [await open(), await open()];
    for (const mode of ["exclusive", "shared"] as const) {
      await using _held = await one.acquire("key", { mode });
      expect(await other.tryAcquire("key")).toBeUndefined();
      expect((await other.inspect("key")).holders).toHaveLength(1);
    }
    await application(url).transaction(async (trx) => {
      await lockInTransaction(trx, "key", { locks: await open() });
      expect(await other.tryAcquire("key")).toBeUndefined();
    });
  });

  test("a role that is read-only by default is told that it needs pg_database", async () => {
    const { fresh, role, open } = await hide("SELECT ON pg_database");
    await fresh.query(`ALTER ROLE ${role} SET default_transaction_read_only = on`);
    await expect((await open()).acquire("key")).rejects.toMatchObject({
      code: "LOCK_CONFIG",
      message: expect.stringContaining("(GRANT SELECT ON pg_database TO …)"),
    });
  });

  test("a read-only database is reported as such although pg_database is hidden", async () => {
    const { fresh, open } = await hide("SELECT ON pg_database");
    await fresh.query(`ALTER DATABASE ${fresh.name} SET default_transaction_read_only = on`);
    await expect((await open()).tryAcquire("key")).rejects.toThrow(/does not accept writes/);
  });

  test.each([
    ["SELECT ON pg_settings", "version"],
    ["SELECT ON pg_namespace", "version"],
    ["SELECT ON pg_locks", "advisory"],
    ["SELECT ON pg_database", "advisory"],
    ["EXECUTE ON FUNCTION pg_stat_get_activity", "version"],
    ["EXECUTE ON FUNCTION pg_advisory_xact_lock(bigint)", "version"],
    ["EXECUTE ON FUNCTION clock_timestamp", "version"],
  ] as const)("without %s, the error of %s advises that privilege", async (privilege, strategy) => {
    const { fresh, role, open } = await hide(privilege, strategy);
    const use = (locks: Locks) => locks.withLock("key", () => locks.inspect("key"));
    const error = await use(await open()).catch((failure: unknown) => failure);
    expect(error).toMatchObject({ code: "LOCK_CONFIG", message: expect.stringContaining(`(GRANT ${privilege}`) });
    await fresh.query(...grantsIn(error, role));
    await use(await open());
  });
});
