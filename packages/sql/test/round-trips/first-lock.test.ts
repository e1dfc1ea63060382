import { createConnection } from "mysql2/promise";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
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
    const countForBurst = (calls: number) => {
      const provider = openProvider(url, { table, strategy: "for-update", connections: 1 });
      // After the check, all other calls wait for the only connection.
      return countRoundTrips(url, async () => {
        const attempts = Array.from({ length: calls }, () => tryAcquire(claim(provider, newKey())));
        await Promise.any(attempts);
      });
    };
    // A call that has waited for long may ask once whether its key is held. Checking the tables takes two round trips.
    expect(await countForBurst(30)).toBeLessThan((await countForBurst(1)) + 30);
  });
});
