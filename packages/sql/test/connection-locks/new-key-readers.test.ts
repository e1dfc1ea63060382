import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { application, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const shared = { mode: "shared" } as const;

describe.each(await openServers("mariadb", "mysql"))("with for-update on $name, a reader", ({ database }) => {
  /** Tries a new key as a reader. Once that has missed the row, a rival with these options gets the lock. */
  async function overtake(rivalOptions: { readonly mode?: "shared" }) {
    const [link, table] = [await database.link(), newTable()];
    onTestFinished(() => link.close());
    const open = (url: string) => openProvider(url, { strategy: "for-update", table });
    const [provider, other] = [open(link.url), open(database.url)];
    let rivalToken: Promise<bigint | undefined> | undefined;
    link.intercept((data) => {
      if (!Buffer.from(data).includes("may_be_swept")) return undefined;
      rivalToken ??= tryAcquire(claim(other, "key", 60_000, rivalOptions), 20_000);
      return rivalToken;
    });
    const token = await tryAcquire(claim(provider, "key", 60_000, shared), 20_000);
    expect(await rivalToken).toBeTypeOf("bigint");
    return { token, table, other };
  }

  test("shares a new key with the reader that has inserted its row meanwhile", async () => {
    const { token, table, other } = await overtake(shared);
    expect(token).toBeTypeOf("bigint");
    expect((await other.inspect("key")).holders).toHaveLength(2);
    // The holder's transaction must not have read the lease table, or it would block DDL on it.
    const knex = application(database.url, { pool: { min: 0, max: 1 } });
    await knex.raw("SET lock_wait_timeout = 5");
    await knex.raw(`LOCK TABLES ${table} WRITE`);
    await knex.raw("UNLOCK TABLES");
  });

  test("is refused a new key that a writer has taken meanwhile", async () => {
    expect((await overtake({})).token).toBeUndefined();
  });

  test("that meets a writer is refused after four round trips", async () => {
    const provider = openProvider(database.url, { strategy: "for-update", table: newTable() });
    await tryAcquire(claim(provider, "key"), 20_000);
    const tryToRead = async () => {
      const reader = claim(provider, "key", 60_000, shared);
      expect(await tryAcquire(reader, 20_000)).toBeUndefined();
      await reader.release();
    };
    await tryToRead();
    expect(await countRoundTrips(database.url, tryToRead, { skipsPrepare: true })).toBe(4);
  });
});
