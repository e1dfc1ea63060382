import { createLocks } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { lockedTransaction, lockInTransaction, type SqlOptions } from "@dlock/sql";
import { deadlineIn, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { as, freshDatabase, newRole, openProvider } from "../helpers/fresh-database.js";
import { startPooler } from "../helpers/pooler.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { application, keyColumn, newKey, newTable, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const takeOver = async (heir: LeaseClaim, holder: LeaseClaim) => heir.takeOver?.(holder, deadlineIn(10_000));

describe.each(await openServers("postgres", "mariadb", "mysql"))("a take-over on $name", (server) => {
  const { database, postgres } = server;

  async function open(url = database.url, options: SqlOptions = {}) {
    const [table, key] = [newTable(), newKey()];
    const provider = provide(url, { table, ...options, strategy: "version" });
    const [holder, heir] = [claim(provider, key), claim(provider, key)];
    const token = (await tryAcquire(holder)) ?? 0n;
    const row = `${table} WHERE ${keyColumn(server)} = '${key}'`;
    const storedToken = async () => (await provider.inspect(key)).holders[0]?.fencingToken;
    return { table, key, provider, holder, heir, token, row, storedToken };
  }

  test("and the former holder's release take one request together", async () => {
    const { holder, heir } = await open(database.url, { connections: 1 });
    const passOn = () => takeOver(heir, holder).then(() => holder.release());
    expect(await countRoundTrips(database.url, passOn, { skipsPrepare: true })).toBe(1);
  });

  test("returns a token above 2^53 exactly", async () => {
    const { holder, heir, storedToken } = await open();
    await holder.raise?.(2n ** 62n);
    expect([await takeOver(heir, holder), await storedToken()]).toEqual([2n ** 62n + 1n, 2n ** 62n + 1n]);
  });

  test("is refused while a transaction has locked the row, and changes nothing", async () => {
    const { holder, heir, token, row, storedToken } = await open();
    await application(database.url).transaction(async (trx) => {
      await trx.raw(`SELECT 1 FROM ${row} FOR UPDATE`);
      expect(await takeOver(heir, holder)).toBeUndefined();
    });
    expect(await storedToken()).toBe(token);
  });

  test.runIf(postgres)("is refused on the key that a transaction has waited for, until that one ends", async () => {
    const { key, provider, holder, heir } = await open();
    const [other, otherHeir] = [claim(provider, `${key}-other`), claim(provider, `${key}-other`)];
    await tryAcquire(other);
    await application(database.url).transaction(async (trx) => {
      const locking = lockInTransaction(trx, key, { locks: provider, waitTimeout: 0 });
      await expect(locking).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
      expect(await takeOver(heir, holder)).toBeUndefined();
      expect(await takeOver(otherHeir, other)).toBeDefined();
    });
    expect(await takeOver(claim(provider, key), holder)).toBeDefined();
  });

  test.runIf(postgres)("and a waiting transaction work for a role that may not take advisory locks", async () => {
    const fresh = await freshDatabase(server);
    const url = as(await newRole(server), fresh.url);
    await fresh.query("GRANT CREATE ON SCHEMA public TO PUBLIC");
    const { key, provider, holder, heir } = await open(url);
    for (const name of ["pg_try_advisory_xact_lock", "pg_try_advisory_xact_lock_shared"]) {
      await fresh.query(`REVOKE EXECUTE ON FUNCTION ${name}(integer, integer) FROM PUBLIC`);
    }
    const locking = application(url).transaction((trx) =>
      lockInTransaction(trx, key, { locks: provider, waitTimeout: 0 }),
    );
    await expect(locking).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    expect(await takeOver(heir, holder)).toBeUndefined();
    expect(await takeOver(claim(provider, key), holder)).toBeDefined();
  });

  test.runIf(postgres)("cannot starve a transaction above READ COMMITTED, which joins a queue in use", async () => {
    const { table, key, provider, holder } = await open();
    const waiter = claim(provider, key);
    expect(await tryAcquire(waiter)).toBeUndefined();
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const turn = waiter.waitTurn?.(stop.signal);
    const countWaiters = async () => (await provider.inspect(key)).waiters.length;
    await until(async () => (await countWaiters()) === 1);
    const locking = application(database.url).transaction(
      (trx) => lockInTransaction(trx, key, { locks: openProvider(database.url, { table }) }),
      {
        isolationLevel: "repeatable read",
      },
    );
    try {
      await until(async () => (await countWaiters()) === 2);
    } finally {
      stop.abort();
      await Promise.all([turn, waiter.release(), holder.release(), locking]);
    }
  });

  test("keeps the flag of the queue", async () => {
    const { table, holder, heir, row } = await open();
    await database.query(`UPDATE ${table} SET day = -day WHERE claim <> ''`);
    expect(await takeOver(heir, holder)).toBeDefined();
    expect(await database.query(`SELECT 1 FROM ${row} AND day < 0`)).toHaveLength(1);
  });

  test("is not offered without the queue", async () => {
    const { heir } = await open(database.url, { queue: false });
    expect(heir.takeOver).toBeUndefined();
  });

  test.runIf(!postgres).for([
    ["sends it twice", { repeats: (sql: string) => sql.includes("held.token") }],
    ["has a stale insert ID", { hasStaleInsertId: true }],
  ] as const)("returns the stored token behind a proxy that %s", async ([, options]) => {
    const { holder, heir, token, storedToken } = await open(await startPooler(database, options));
    const next = await takeOver(heir, holder);
    expect(next).toBeGreaterThan(token);
    expect(await storedToken()).toBe(next);
  });

  test.runIf(!postgres)("returns the stored token if a trigger hides the insert ID", async () => {
    const { table, holder, heir, token, storedToken } = await open();
    await database.query(`CREATE TRIGGER ${table}_audit AFTER UPDATE ON ${table} FOR EACH ROW SET @audit = 1`);
    const next = await takeOver(heir, holder);
    expect(next).toBeGreaterThan(token);
    expect(await storedToken()).toBe(next);
  });

  test("excludes readers and both kinds of transaction", async () => {
    const [table, key, knex] = [newTable(), newKey(), application(database.url)];
    const provider = provide(database.url, { table });
    await provider.createSchema();
    const locks = await createLocks(provider);
    onTestFinished(() => locks.close());
    await using others = await createLocks(provide(database.url, { table }));
    let [inside, isDone] = [0, false];
    const task = async () => {
      expect(++inside).toBe(1);
      await new Promise((resolve) => setTimeout(resolve, 1));
      inside -= 1;
    };
    const write = async (index: number) => {
      while (!isDone) await (index % 2 ? locks.withLock(key, task) : lockedTransaction(locks, knex, key, task));
    };
    const writing = Promise.all(Array.from({ length: 8 }, (_, index) => write(index)));
    await until(async () => (await others.inspect(key)).waiters.length > 0);
    for (let round = 0; round < 3; round++) {
      await others.withLock(key, { mode: "shared" }, task);
      await knex.transaction((trx) => lockInTransaction(trx, key, { locks: others }).then(task));
    }
    isDone = true;
    await writing;
  });
});
