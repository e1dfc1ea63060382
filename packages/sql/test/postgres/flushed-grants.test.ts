import { createLocks } from "@dlock/core";
import { describe, expect, test } from "vitest";
import { freshDatabase } from "../helpers/fresh-database.js";
import { application, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("the grant of a lock", (server) => {
  test.each([
    ["off", "local"],
    ["remote_apply", "remote_apply"],
  ])("with synchronous_commit = %s commits with %s", async (configured, used) => {
    const { url, name, query } = await freshDatabase(server);
    await query(`ALTER DATABASE ${name} SET synchronous_commit = ${configured}`);
    await using locks = await createLocks(url, { connect: true });
    await query(
      `CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN NEW.owner = current_setting(''synchronous_commit''); RETURN NEW; END'`,
      "CREATE TRIGGER note BEFORE INSERT ON dlock_leases FOR EACH ROW EXECUTE PROCEDURE note()",
    );
    await locks.acquire("key");
    expect(await application(url)("dlock_leases").where({ key: "key" }).pluck("owner")).toEqual([used]);
  });
});
