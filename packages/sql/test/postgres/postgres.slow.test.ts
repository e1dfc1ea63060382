import { Stopwatch } from "@dlock/conformance";
import { createLocks, LockConfigError } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { isSelected, startPgbouncer, startPostgres } from "@dlock/testbed";
import { assertFasterThan, sleep, staysPending, until, within } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { application, newKey, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const notify = { notify: true } as const;
/** A listening waiter polls every two seconds, so only a notification wakes it this soon. */
const beforeNextPollMs = 1_000;

describe.runIf(isSelected("postgres"))("on postgres, strategy version", async () => {
  if (!isSelected("postgres")) return;
  // By default, the WAL is flushed several times a second.
  const database = await startPostgres({ wal_writer_delay: "10s" });
  afterAll(() => database.stop());

  async function setStandby(name: string): Promise<void> {
    await database.query(`ALTER SYSTEM SET synchronous_standby_names = '${name}'`);
    await database.query("SELECT pg_reload_conf()");
    await until(
      async () => (await database.query("SHOW synchronous_standby_names"))[0]?.["synchronous_standby_names"] === name,
    );
    await sleep(50);
  }

  test("a release commits asynchronously, but an acquisition and a renewal do not", async () => {
    const provider = provide(database.url);
    const [held, released] = [claim(provider, newKey()), claim(provider, newKey())];
    await Promise.all([tryAcquire(held), tryAcquire(released)]);
    await setStandby("nobody");
    onTestFinished(() => setStandby(""));
    const watch = new Stopwatch();
    await released.release();
    assertFasterThan(await watch.elapsed(), 1_000);
    await expect(tryAcquire(claim(provider, newKey()), 500)).rejects.toMatchObject({
      code: "LOCK_BACKEND",
      retryable: true,
    });
    await expect(held.renew(1_200)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
  });

  test("a release that a crash of the server undid leaves the lease to its ttl, and no token is given twice", async () => {
    const provider = provide(database.url);
    const key = newKey();
    const holder = claim(provider, key, 2_500);
    const token = await tryAcquire(holder);
    await holder.release();
    await database.server.restart({ keepData: true });
    // The crash only caused a delay.
    expect((await provider.inspect(key)).holders[0]?.fencingToken).toBe(token);
    await using locks = await createLocks(provider);
    const lock = await locks.acquire(key, { waitTimeout: 4_000 });
    expect(lock.fencingToken).toBeGreaterThan(token ?? 0n);
  });

  test("with notify, waiters are notified of a release and poll at most every two seconds", async () => {
    const [here, there] = [provide(database.url, notify), provide(database.url, notify)];
    for (const key of [newKey(), "k".repeat(900)]) {
      const holder = claim(here, key);
      await tryAcquire(holder);
      const waiter = claim(there, key);
      const turn = waiter.waitTurn?.(new AbortController().signal);
      await until(async () => (await database.sessions()).some(({ statement }) => statement.startsWith("LISTEN")));
      const countPolls = async () =>
        Number(
          (await database.query("SELECT idx_scan AS n FROM pg_stat_user_tables WHERE relname = 'dlock_leases'"))[0]?.[
            "n"
          ],
        );
      // The statistics are updated with a delay.
      await sleep(2_500);
      const before = await countPolls();
      await sleep(3_000);
      expect((await countPolls()) - before).toBeLessThan(6);
      await holder.release();
      await turn;
      expect(await tryAcquire(waiter)).toBeTypeOf("bigint");
      // A new wait polls at once, so its next poll is two seconds away.
      const nextTurn = claim(there, key).waitTurn!(new AbortController().signal);
      expect(await staysPending(nextTurn, 300)).toBe(true);
      await waiter.release();
      await within(beforeNextPollMs, nextTurn);
    }
  });

  test("with notify, a waiter whose LISTEN connection was cut still gets the lock, and resubscribes", async () => {
    const [here, there] = [provide(database.url, notify), provide(database.url, notify)];
    const key = newKey();
    const holder = claim(here, key);
    await tryAcquire(holder);
    await using locks = await createLocks(there);
    const next = locks.acquire(key);
    const listener = async () =>
      (await database.sessions()).find(({ statement }) => statement.startsWith("LISTEN"))?.id;
    await until(async () => (await listener()) !== undefined);
    const first = (await listener()) ?? 0;
    await database.terminate(first);
    await holder.release();
    await (await next).release();
    await until(async () => ![undefined, first].includes(await listener()));
  });

  test("with notify, an unresponsive LISTEN connection is replaced", async () => {
    const locks = await createLocks(provide(database.url, notify));
    onTestFinished(() => locks.close());
    const key = newKey();
    const holder = claim(provide(database.url, notify), key);
    await tryAcquire(holder);
    const next = locks.acquire(key);
    const listeners = async () =>
      (await database.sessions()).filter(({ statement }) => statement.startsWith("LISTEN")).map(({ id }) => id);
    await until(async () => (await listeners()).length > 0);
    const before = await listeners();
    // Suspend its server process, to simulate a dead link.
    for (const id of before) process.kill(id, "SIGSTOP");
    onTestFinished(() => before.forEach((id) => process.kill(id, "SIGCONT")));
    await until(async () => (await listeners()).some((id) => !before.includes(id)), 60_000);
    await sleep(100);
    const watch = new Stopwatch();
    await holder.release();
    await (await next).release();
    // Waiters poll every two seconds.
    assertFasterThan(await watch.elapsed(), 500);
  });

  test("with notify, a forced release also notifies waiters", async () => {
    const provider = provide(database.url, notify);
    const key = newKey();
    await tryAcquire(claim(provider, key));
    const turn = claim(provider, key).waitTurn!(new AbortController().signal);
    expect(await staysPending(turn, 700)).toBe(true);
    expect(await provider.forceRelease(key)).toBe(true);
    await within(beforeNextPollMs, turn);
    expect(await provider.forceRelease(key)).toBe(false);
  });

  test.runIf(isSelected("pgbouncer"))(
    "notify is rejected behind a transaction pooler, where notifications would be lost",
    async () => {
      const pooler = await startPgbouncer(database);
      onTestFinished(() => pooler.stop());
      const provider = provide(pooler.url, notify);
      await expect(provider.connect()).rejects.toThrow(
        /notify: true is not accepted.*LISTEN receives nothing through a transaction pooler/,
      );
      const key = newKey();
      await tryAcquire(claim(provide(database.url), key));
      const waiter = provide(pooler.url, notify);
      await using locks = await createLocks(waiter);
      await expect(locks.acquire(key)).rejects.toBeInstanceOf(LockConfigError);
    },
  );

  test.runIf(isSelected("pgbouncer"))(
    "behind a transaction pooler nothing is left in the sessions that others share",
    async () => {
      const pooler = await startPgbouncer(database, { default_pool_size: "1" });
      onTestFinished(() => pooler.stop());
      const provider = provide(pooler.url);
      const holder = claim(provider, newKey());
      await tryAcquire(holder);
      await holder.renew(1_000);
      await holder.release();
      const knex = application(pooler.url);
      const query = async (sql: string) => ((await knex.raw(sql)) as { rows: object[] }).rows;
      // This includes the driver's own setting, which the pooler manages.
      const set = await query(
        "SELECT name, setting FROM pg_settings WHERE source = 'session' AND name <> 'client_encoding'",
      );
      expect(set).toEqual([]);
      expect(await query("SELECT 1 FROM pg_locks WHERE locktype = 'advisory'")).toEqual([]);
    },
  );

  test("a role that may not create tables uses existing ones, and gets an error if they are missing", async () => {
    for (const strategy of ["version", "for-update", "advisory"] as const) {
      const owner = sqlProvider({ url: database.url }, { strategy });
      await owner.createSchema();
      await owner.close();
    }
    await database.query("CREATE ROLE modest LOGIN PASSWORD 'modest'");
    await database.query(
      "GRANT SELECT, INSERT, UPDATE, DELETE ON dlock_leases, dlock_leases_holders, dlock_leases_rows, dlock_leases_readers TO modest",
    );
    onTestFinished(async () => void (await database.query("DROP OWNED BY modest; DROP ROLE modest")));
    const url = new URL(database.url);
    [url.username, url.password] = ["modest", "modest"];
    for (const strategy of ["version", "for-update", "advisory"] as const) {
      await using locks = await createLocks(sqlProvider({ url: url.href }, { strategy }));
      expect(await locks.withLock(newKey(), () => "had it")).toBe("had it");
    }
    await expect(provide(url.href, { table: "nobodys" }).connect()).rejects.toThrow(
      /permission denied for schema public/,
    );
  });
});
