import { setTimeout } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { lockId, lockName } from "../../src/families/mysql/statements/advisory-locks.js";
import { openProvider } from "../helpers/fresh-database.js";
import { hasValue } from "../helpers/requests.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { application, newKey, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("for-update on $name", ({ postgres, database }) => {
  const { url } = database;

  test.each(["new", "known"])("locks a %s key in few round trips", async (key) => {
    const provider = openProvider(url, { strategy: "for-update", table: newTable() });
    const [first, second] = [claim(provider, "known"), claim(provider, key)];
    await tryAcquire(first);
    await first.release();
    const count = await countRoundTrips(url, async () => expect(await tryAcquire(second)).toBeTypeOf("bigint"));
    expect(count).toBe(postgres ? 1 : 2);
  });

  test.skipIf(postgres)("a writer verifies its lock if another token was issued after its grant", async () => {
    const [link, table] = [await database.link(), newTable()];
    onTestFinished(() => link.close());
    const provider = openProvider(link.url, { strategy: "for-update", table });
    await tryAcquire(claim(provider, "other"), 20_000);
    const sent: string[] = [];
    link.intercept((data) => {
      if (Buffer.from(data).includes("AS writes")) sent.push("verify");
      if (!hasValue(data, "the writer")) return undefined;
      sent.push("token");
      // This is the token of a later holder after the clock was set back, which the time of the grant cannot reveal.
      return database.query(`INSERT IGNORE INTO ${table} VALUES ('key', 'later', 'later', 1, 0, 2147483647)`);
    });
    await tryAcquire(claim(provider, "key", 60_000, { owner: "the writer" }), 20_000);
    expect(sent).toEqual(["token", "token", "verify"]);
  });

  test.skipIf(postgres)("a writer verifies its lock if its token took more than a second", async () => {
    const link = await database.link();
    onTestFinished(() => link.close());
    const provider = openProvider(link.url, { strategy: "for-update", table: newTable() });
    await tryAcquire(claim(provider, "other"), 20_000);
    const sent: string[] = [];
    link.intercept((data) => {
      if (Buffer.from(data).includes("AS writes")) sent.push("verify");
      if (!hasValue(data, "the writer")) return undefined;
      sent.push("token");
      return setTimeout(1_100);
    });
    await tryAcquire(claim(provider, "key", 60_000, { owner: "the writer" }), 20_000);
    expect(sent).toEqual(["token", "verify"]);
  });

  test.skipIf(postgres)(
    "a writer locks neither the lease table nor the insert mutex while it holds a new key",
    async () => {
      const table = newTable();
      await tryAcquire(claim(openProvider(url, { strategy: "for-update", table }), "key"), 20_000);
      const mutex = lockName.replace(":schema", "DATABASE()").replace(":id", `'${lockId(`${table}_rows`, "key")}'`);
      expect(await database.query(`SELECT IS_USED_LOCK(${mutex}) AS session`)).toEqual([{ session: null }]);
      const knex = application(url, { pool: { min: 0, max: 1 } });
      await knex.raw("SET lock_wait_timeout = 5");
      await knex.raw(`LOCK TABLES ${table} WRITE`);
      await knex.raw("UNLOCK TABLES");
    },
  );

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
