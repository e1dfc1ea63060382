import { createLocks } from "@dlock/core";
import { lockInTransaction } from "@dlock/sql";
import { acquireClaim, assertFasterThan, now } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { hasValue } from "../helpers/requests.js";
import { application, micros, newTable, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const shared = { mode: "shared" } as const;
/** A wait for a join that does not end takes two seconds. */
const belowJoinWaitMs = 1_500;

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ postgres, database }) => {
  async function openLocks(table: string) {
    const provider = provide(database.url, { table });
    const locks = await createLocks(provider);
    onTestFinished(() => locks.close());
    await locks.withLock("used", shared, () => {});
    return { provider, locks };
  }

  /** Makes the join that starts a group keep its row locks for 300 ms, as it does while it waits for a slow disk. */
  async function delayFirstJoins(table: string) {
    const startsGroup = "OLD.claim = '' AND NEW.claim <> ''";
    if (postgres) {
      await database.query(`CREATE FUNCTION ${table}_delay() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN PERFORM pg_sleep(0.3); RETURN NULL; END'`);
      await database.query(`CREATE TRIGGER delay AFTER UPDATE ON ${table}
        FOR EACH ROW WHEN (${startsGroup}) EXECUTE PROCEDURE ${table}_delay()`);
    } else {
      await database.query(`CREATE TRIGGER ${table}_delay AFTER UPDATE ON ${table}
        FOR EACH ROW SET @slept = IF(${startsGroup}, SLEEP(0.3), 0)`);
    }
  }

  test.each([
    { access: shared, key: "new", granted: 3 },
    { access: shared, key: "used", granted: 3 },
    { access: { limit: 3 }, key: "new", granted: 3 },
    { access: { limit: 2 }, key: "used", granted: 2 },
  ])(
    "$granted of 3 tries with $access get a $key key while the first one commits",
    async ({ access, key, granted }) => {
      const table = newTable();
      const instances = await Promise.all([1, 2, 3].map(() => openLocks(table)));
      await delayFirstJoins(table);
      const tries = await Promise.all(instances.map(({ locks }) => locks.tryAcquire(key, access)));
      expect(tries.filter((lock) => lock !== undefined)).toHaveLength(granted);
    },
  );

  test.runIf(postgres)(
    "a try whose insert is blocked by the join of a new key's first reader gets the lock",
    async () => {
      const [table, link] = [newTable(), await database.link()];
      onTestFinished(() => link.close());
      const provider = provide(link.url, { table });
      await acquireClaim(claim(provider, "used", 60_000, shared));
      const otherJoin = await application(database.url).transaction();
      onTestFinished(async () => void (await otherJoin.rollback()));
      const startOtherJoin = async () => {
        await database.query(`INSERT INTO ${table} VALUES ('new key', '', '', 0, 0, 0)`);
        await otherJoin(table).where({ key: "new key" }).update({ version: 1 });
      };
      // The try's first request reads the key, and its second inserts the row.
      let requestCount = 0;
      link.intercept((data) => {
        if (!hasValue(data, "new key")) return undefined;
        requestCount += 1;
        if (requestCount === 2) return startOtherJoin();
        return requestCount === 3 ? Promise.resolve(otherJoin.commit()) : undefined;
      });
      expect(await tryAcquire(claim(provider, "new key", 60_000, { ...shared, join: false }))).toBeTypeOf("bigint");
      expect(requestCount).toBeGreaterThan(3);
    },
  );

  test("a waiter's attempt does not wait for another join, and the waiter gets the lock after it", async () => {
    const table = newTable();
    const { provider } = await openLocks(table);
    const knex = application(database.url);
    const pending = { key: "used", claim: "other", holder_group: "nobody", owner: "", token: 0 };
    await knex(`${table}_holders`).insert({ ...pending, expires: knex.raw(micros({ postgres })) });
    // This transaction takes the locks of a join, and keeps them for as long as the test needs.
    const otherJoin = await knex.transaction();
    onTestFinished(async () => void (await otherJoin.rollback()));
    await otherJoin(table).where({ key: "used" }).forUpdate();
    await otherJoin(`${table}_holders`).where({ key: "used", claim: "other" }).update({ token: 1 });
    const waiter = claim(provider, "used", 60_000, shared);
    const startedAt = now();
    expect(await tryAcquire(waiter)).toBeUndefined();
    assertFasterThan(now() - startedAt, belowJoinWaitMs);
    await otherJoin.commit();
    expect(await acquireClaim(waiter)).toBeTypeOf("bigint");
  });

  test.each(["new", "used", "shared"])("a try does not take a transaction on a %s key for a join", async (key) => {
    const table = newTable();
    const [one, other] = await Promise.all([openLocks(table), openLocks(table)]);
    const knex = application(database.url);
    const trx = await knex.transaction();
    onTestFinished(async () => void (await trx.rollback()));
    // On PostgreSQL, only a transaction that has waited for a reader updates the lease, as a join does.
    const reader = key === "shared" ? await other.locks.acquire(key, shared) : undefined;
    const locking = lockInTransaction(trx, key, { locks: one.provider, waitTimeout: 30_000 });
    if (reader !== undefined) {
      await expect.poll(() => knex(`${table}_holders`).where({ holder_group: "writer" })).toHaveLength(1);
      await reader.release();
    }
    await locking;
    // A transaction's lease looks free once it has expired.
    await expect
      .poll(() =>
        knex(table)
          .whereNot({ key: "" })
          .whereRaw(`expires > ${micros({ postgres })}`),
      )
      .toEqual([]);
    const startedAt = now();
    const tries = await Promise.all([one, other].map(({ locks }) => locks.tryAcquire(key, shared)));
    const elapsedMs = now() - startedAt;
    expect(tries).toEqual([undefined, undefined]);
    assertFasterThan(elapsedMs, belowJoinWaitMs);
  });
});
