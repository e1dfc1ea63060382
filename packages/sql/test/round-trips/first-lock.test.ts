import { createConnection } from "mysql2/promise";
import pg from "pg";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { sqlProvider } from "../../src/index.js";
import { PreparedTable } from "../../src/lock/leases/prepared-table.js";
import { openProvider } from "../helpers/fresh-database.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { newKey, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb"))("a new client on $name", ({ postgres, database: { url } }) => {
  test("gets its first lock in few round trips after the login", async () => {
    const table = newTable();
    await openProvider(url, { table }).createSchema();
    const first = claim(openProvider(url, { table }), newKey());
    const count = await countRoundTrips(url, async () => expect(await tryAcquire(first)).toBeTypeOf("bigint"));
    // The cost of a login depends on the server's authentication method.
    const login = await countRoundTrips(url, async () => {
      const client = postgres ? new pg.Client(url) : await createConnection(url.replace(/^mariadb:/, "mysql:"));
      onTestFinished(() => client.end());
      if (postgres) await client.connect();
    });
    expect(count - login).toBe(postgres ? 6 : 18);
  });

  test("checks the tables of for-update once for a burst of first calls", async () => {
    const table = newTable();
    await openProvider(url, { table, strategy: "for-update" }).createSchema();
    // This provider comes from the source, so that the spy sees its calls.
    const provider = sqlProvider({ url }, { table, strategy: "for-update" });
    onTestFinished(() => provider.close());
    const ensure = vi.spyOn(PreparedTable.prototype, "ensure");
    onTestFinished(() => ensure.mockRestore());

    const tokens = await Promise.all([1, 2, 3].map(() => tryAcquire(claim(provider, newKey()), 60_000)));
    expect(tokens).not.toContain(undefined);
    // The strategy has two tables besides the lease table.
    expect(ensure).toHaveBeenCalledTimes(2);
  });
});
