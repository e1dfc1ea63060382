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
});
