import { until } from "@dlock/testbed/kit";
import { createConnection } from "mysql2/promise";
import pg from "pg";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { sqlProvider } from "../../src/index.js";
import { PreparedTable } from "../../src/lock/leases/prepared-table.js";
import { openProvider } from "../helpers/fresh-database.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { newKey, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("a new client on $name", ({ postgres, database }) => {
  const { url } = database;

  // These are the sums over all connections, of which `advisory` and `for-update` use two at the same time.
  test.each([
    { strategy: "version", logins: 1, expected: postgres ? 6 : 11 },
    { strategy: "advisory", logins: 2, expected: postgres ? 9 : 13 },
    { strategy: "for-update", logins: 2, expected: postgres ? 10 : 16 },
  ] as const)("gets its first lock with $strategy in few round trips", async ({ strategy, logins, expected }) => {
    const options = { table: newTable(), strategy };
    await openProvider(url, options).createSchema();
    const first = claim(openProvider(url, options), newKey());
    const count = await countRoundTrips(url, async () => expect(await tryAcquire(first, 20_000)).toBeTypeOf("bigint"));
    // The cost of a login depends on the server's authentication method.
    const login = await countRoundTrips(url, async () => {
      const client = postgres ? new pg.Client(url) : await createConnection(url.replace(/^mariadb:/, "mysql:"));
      onTestFinished(() => client.end());
      if (postgres) await client.connect();
    });
    expect(count - logins * login).toBe(expected);
  });

  test("sets up the lock's session while the tables are being checked", async () => {
    const link = await database.link();
    onTestFinished(() => link.close());
    let isSetUp = false;
    const sessionSetUp = until(() => isSetUp);
    link.intercept((data) => {
      const request = Buffer.from(data).toString();
      // Only the lock's session has the ttl as its idle timeout.
      isSetUp ||= /timeout\D{1,6}54321/.test(request);
      return request.includes("AS layout") ? sessionSetUp : undefined;
    });
    const provider = openProvider(link.url, { table: newTable(), strategy: "advisory" });
    await Promise.all([sessionSetUp, tryAcquire(claim(provider, newKey(), 54_321_000), 20_000)]);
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
