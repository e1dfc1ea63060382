import { describe, expect, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { newKey, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("for-update on $name", ({ postgres, database }) => {
  const { url } = database;

  test("locks a new key in few round trips", async () => {
    const provider = openProvider(url, { strategy: "for-update", table: newTable() });
    const [first, second] = [claim(provider, newKey()), claim(provider, newKey())];
    await tryAcquire(first);
    await first.release();
    const count = await countRoundTrips(url, async () => expect(await tryAcquire(second)).toBeTypeOf("bigint"));
    expect(count).toBe(postgres ? 1 : 8);
  });

  test("grants a new key to exactly one of the claims that race for it", { retry: 0 }, async () => {
    const provider = openProvider(url, { strategy: "for-update", table: newTable() });
    for (const key of Array.from({ length: 20 }, newKey)) {
      const claims = Array.from({ length: 4 }, () => claim(provider, key));
      const tokens = await Promise.all(claims.map((one) => tryAcquire(one, 20_000)));
      expect(tokens.filter((token) => token !== undefined)).toHaveLength(1);
      await Promise.all(claims.map((one) => one.release()));
    }
  });
});
