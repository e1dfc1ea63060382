import { spawnHolder, Stopwatch } from "@dlock/conformance";
import { createLocks, type LockProvider, type Locks, type LocksOptions, type ProviderNotice } from "@dlock/core";
import { lockInTransaction, type SqlOptions, sqlProvider, type SqlProvider } from "@dlock/sql";
import { isSelected, startPgbouncer } from "@dlock/testbed";
import { assertFasterThan, now, sleep, until } from "@dlock/testbed/kit";
import createKnex from "knex";
import { Pool } from "pg";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { application, newKey, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const servers = await openServers("postgres", "mariadb", "mysql");
const variants = servers.flatMap((server) =>
  (["for-update", "advisory"] as const).map((strategy) => ({ ...server, strategy })),
);

describe.each(variants)("strategy $strategy on $name", ({ database, postgres, strategy }) => {
  const provide = (options: SqlOptions = {}, url = database.url): SqlProvider => {
    const provider = sqlProvider({ url }, { strategy, ...options });
    onTestFinished(() => provider.close());
    return provider;
  };
  const locksOf = async (provider: LockProvider, options: LocksOptions = {}): Promise<Locks> => {
    const locks = await createLocks(provider, options);
    onTestFinished(() => locks.close());
    return locks;
  };
  const sessions = async () => (await database.sessions()).map(({ id }) => id);
  /** The sessions that were opened since. */
  const newcomers = async () => {
    const before = await sessions();
    return async () => (await sessions()).filter((id) => !before.includes(id));
  };
  const query = (sql: string) => database.query(sql);

  test("the lock of a killed process is available within a second, regardless of its ttl", async () => {
    const peer = new URL("../child/server-peer.mjs", import.meta.url);
    const doomed = await spawnHolder(peer, database.url, JSON.stringify({ strategy }));
    onTestFinished(() => doomed.kill());
    const key = newKey();
    const token = await doomed.acquire(key, { ttl: 60_000 });
    const next = (await locksOf(provide())).acquire(key);
    await sleep(200);
    const killedAtWatch = new Stopwatch();
    await doomed.kill();
    const lock = await next;
    assertFasterThan(await killedAtWatch.elapsed(), 1_000);
    expect(lock.fencingToken).toBeGreaterThan(token);
    await lock.release();
  });

  test.runIf(strategy === "for-update")("old rows are swept, except those that a transaction has locked", async () => {
    const table = newTable();
    const locks = await locksOf(provide({ table }));
    await (await locks.acquire("busy")).release();
    const knex = application(database.url);
    // These rows have no token, like rows that only transactions have locked.
    await knex(`${table}_rows`).insert([{ key: "idle" }, { key: "locked" }]);
    await knex.transaction(async (trx) => {
      await lockInTransaction(trx, "locked", { locks });
      // A sweep comes after 512 releases.
      for (let n = 0; n < 512; n++) await (await locks.acquire("busy")).release();
      const rows = () => knex(`${table}_rows`).pluck("key");
      await until(async () => (await rows()).length === 2, 3_000);
      expect((await rows()).map(String).toSorted()).toEqual(["busy", "locked"]);
    });
  });

  test("a session that is terminated on the server is reported as a lost lock immediately", async () => {
    const ours = await newcomers();
    const locks = await locksOf(provide());
    const lock = await locks.acquire(newKey(), { ttl: 60_000 });
    const watch = new Stopwatch();
    for (const id of await ours()) await database.terminate(id);
    await until(() => lock.signal.aborted, 500);
    assertFasterThan(await watch.elapsed(), 500);
    expect(await lock.release()).toBe(false);
    await (await locks.acquire(newKey())).release();
  });

  test("a thousand waiters for one key cost one connection", async () => {
    const key = newKey();
    const holder = claim(provide(), key);
    await tryAcquire(holder);
    const provider = provide();
    await provider.connect();
    const added = await newcomers();
    const locks = await locksOf(provider);
    const aborter = new AbortController();
    const waits = Array.from({ length: 1_000 }, () =>
      locks.acquire(key, { signal: aborter.signal }).catch(() => "abandoned"),
    );
    for (let polls = 0; polls < 10; polls++) {
      await sleep(50);
      expect((await added()).length).toBeLessThanOrEqual(1);
    }
    aborter.abort();
    expect(new Set(await Promise.all(waits))).toEqual(new Set(["abandoned"]));
    await until(async () => (await added()).length === 0);
    await holder.release();
  });

  test("a waiter gets the lock even if it waits longer than one server-side wait", async () => {
    const key = newKey();
    const [holder, waiter] = [claim(provide(), key), claim(provide(), key)];
    await tryAcquire(holder);
    expect(await tryAcquire(waiter)).toBeUndefined();
    const turn = waiter.waitTurn?.(new AbortController().signal);
    await sleep(5_600);
    await holder.release();
    await turn;
    expect(await tryAcquire(waiter)).toBeGreaterThan(0n);
    await waiter.release();
  });

  test("connections are capped: waiting for one counts towards waitTimeout, emits a warning, and ends with the next free one", async () => {
    const ours = await newcomers();
    const notices: string[] = [];
    const locks = await locksOf(provide({ connections: 2, emit: ({ code }) => void notices.push(code) }));
    const other = await locksOf(provide());
    const [one, two, three] = [newKey(), newKey(), newKey()];
    // With either strategy, a waiter needs a dedicated connection.
    const held = [await other.acquire(one), await other.acquire(two), await other.acquire(three)];
    const waits = [locks.acquire(one), locks.acquire(two)];
    await sleep(300);
    const watch = new Stopwatch();
    await expect(locks.acquire(three, { waitTimeout: 1_500 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
    assertFasterThan(await watch.elapsed(), 2_000);
    const last = locks.acquire(three);
    await until(() => notices.length > 0);
    expect(notices).toEqual(["CONNECTIONS_TAKEN"]);
    // Theirs, 2 of ours, and 2 short ones each.
    expect((await ours()).length).toBeLessThanOrEqual((strategy === "advisory" ? 1 : 3) + 2 + 4);
    for (const lock of held) await lock.release();
    for (const wait of waits) await (await wait).release();
    await (await last).release();
  });

  test.runIf(strategy === "advisory")(
    "a process can take over and hold more locks than it has connections",
    async () => {
      const locks = await locksOf(provide({ connections: 2 }));
      const other = await locksOf(provide());
      const keys = Array.from({ length: 5 }, newKey);
      await Promise.all(keys.map((key) => other.acquire(key)));
      const waits = keys.map((key) => locks.acquire(key, { waitTimeout: 20_000 }));
      await sleep(300);
      await other.close();
      for (const lock of await Promise.all(waits)) lock.throwIfLost();
    },
  );

  test("no connection is leaked by two hundred cycles of taking, aborting, timing out and killing", async () => {
    const mine = await newcomers();
    const provider = provide({ connections: 4 });
    const locks = await locksOf(provider);
    const keys = Array.from({ length: 3 }, newKey);
    let cycles = 0;
    const cycle = async () => {
      while (cycles++ < 200) {
        const key = keys[cycles % keys.length] ?? "";
        const aborter = new AbortController();
        if (cycles % 3 === 1) setTimeout(() => aborter.abort(), Math.random() * 6);
        const options =
          cycles % 3 === 2 ? { waitTimeout: Math.random() * 6 } : { signal: aborter.signal, waitTimeout: 2_000 };
        await locks.acquire(key, options).then(
          (lock) => lock.release(),
          () => {},
        );
        // The session may already have ended.
        if (cycles % 20 === 0) for (const id of await mine()) await database.terminate(id).catch(() => {});
      }
    };
    await Promise.all(Array.from({ length: 8 }, cycle));
    // The lock connections, two for short statements, and one that terminates sessions.
    await until(async () => (await mine()).length <= 4 + 2 + 1);
    for (const key of keys) await (await locks.acquire(key, { waitTimeout: 30_000 })).release();
    await locks.close();
    await provider.close();
    await until(async () => (await mine()).length === 0);
  });

  test.runIf(postgres)("the application's statement timeout ends neither a wait nor a hold", async () => {
    const pool = new Pool({ connectionString: database.url, query_timeout: 300 });
    onTestFinished(() => pool.end());
    const provider = sqlProvider(pool, { strategy });
    onTestFinished(() => provider.close());
    const locks = await locksOf(provider);
    const failures: unknown[] = [];
    locks.on("backendFailed", (event) => failures.push(event));
    const key = newKey();
    const holder = await (await locksOf(provide())).acquire(key);
    const waiting = locks.acquire(key);
    await sleep(1_200);
    expect(failures).toEqual([]);
    await holder.release();
    await (await waiting).release();
  });

  test.runIf(strategy === "for-update" && !postgres)(
    "the first use of a key succeeds while a transaction requests it concurrently",
    async () => {
      const link = await database.link();
      onTestFinished(() => link.close());
      // This makes the transaction arrive between two steps of the claim.
      link.delay(3);
      const locks = await locksOf(provide({}, link.url));
      const [knex, direct] = [application(database.url), provide()];
      for (let round = 0; round < 60; round++) {
        const key = newKey();
        await Promise.all([
          locks.withLock(key, () => {}),
          sleep(round).then(() => knex.transaction((trx) => lockInTransaction(trx, key, { locks: direct }))),
        ]);
      }
    },
  );

  test("a lock survives an application pool that is full for twice the ttl, and a pool of two stays usable with 10 locks held and 100 awaited", async () => {
    const knex = application(database.url, { pool: { min: 0, max: 2 }, acquireConnectionTimeout: 300 });
    const provider = sqlProvider(knex, { strategy });
    onTestFinished(() => provider.close());
    const locks = await locksOf(provider);
    const taken = [await knex.transaction(), await knex.transaction()];
    await expect(knex.raw("SELECT 1")).rejects.toThrow(/Timeout acquiring a connection/);
    const lock = await locks.acquire(newKey(), { ttl: 1_000 });
    await sleep(2 * lock.ttl);
    lock.throwIfLost();
    expect(await lock.release()).toBe(true);
    for (const trx of taken) await trx.rollback();

    const keys = Array.from({ length: 10 }, newKey);
    const held = await Promise.all(keys.map((key) => locks.acquire(key)));
    const waits = Array.from({ length: 100 }, (_, index) => locks.acquire(keys[index % 10] ?? ""));
    for (let queries = 0; queries < 50; queries++) {
      const watch = new Stopwatch();
      await knex.raw("SELECT 1");
      assertFasterThan(await watch.elapsed(), 1_000);
    }
    for (const one of held) await one.release();
    for (const wait of waits) await (await wait).release();
  });

  test("of 8 concurrent first acquisitions of a key, one succeeds and none errors, at any default isolation level", async () => {
    const levels = ["READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"];
    const set = (level: string) =>
      postgres
        ? query(`ALTER DATABASE postgres SET default_transaction_isolation = '${level.toLowerCase()}'`)
        : query(`SET GLOBAL TRANSACTION ISOLATION LEVEL ${level}`);
    onTestFinished(() => set(postgres ? "READ COMMITTED" : "REPEATABLE READ").then(() => {}));
    const rounds = process.env["DLOCK_TEST_ALL"] ? 100 : 6;
    for (const level of levels) {
      await set(level);
      const table = newTable();
      const providers = Array.from({ length: 8 }, () => provide({ table }));
      for (let round = 0; round < rounds; round++) {
        const key = newKey();
        const claims = providers.map((provider) => claim(provider, key, 10_000));
        const tokens = await Promise.all(claims.map((one) => one.tryAcquire(now() + 10_000)));
        expect(tokens.filter((token) => token !== undefined)).toHaveLength(1);
        await Promise.all(claims.map((one) => one.release()));
      }
      await Promise.all(providers.map((provider) => provider.close()));
    }
  });

  test("a release over a dead connection frees the lock from another connection, regardless of its ttl", async () => {
    const link = await database.link();
    const parts = (url: string) => {
      const { hostname: host, port, username: user, password, pathname } = new URL(url);
      return { host, port: Number(port), user, password, database: pathname.slice(1) };
    };
    let way = link.url;
    const knex = createKnex({ client: postgres ? "pg" : "mysql2", connection: () => parts(way) });
    const provider = sqlProvider(knex, { strategy });
    onTestFinished(() => provider.close());
    const [key, other] = [newKey(), provide()];
    const holder = claim(provider, key);
    expect(await tryAcquire(holder)).toBeTypeOf("bigint");
    link.freeze();
    way = database.url;
    await holder.release();
    expect(await tryAcquire(claim(other, key))).toBeTypeOf("bigint");
    link.heal();
    await link.close();
  });

  test("a raise applies to later tokens, even if a dead claim was issued a token or the row was swept", async () => {
    const [provider, key] = [provide(), newKey()];
    for (const meanwhile of ["UPDATE dlock_leases SET claim = 'dead'", "DELETE FROM dlock_leases"]) {
      const [holder, next] = [claim(provider, key), claim(provider, key)];
      const floor = ((await tryAcquire(holder)) as bigint) + 10n ** 15n;
      await query(`${meanwhile} WHERE ${postgres ? "key" : "`key`"} = '${key}'`);
      expect(await holder.raise?.(floor)).toBe(true);
      await holder.release();
      expect(await tryAcquire(next)).toBeGreaterThan(floor);
      await next.release();
    }
  });

  test.runIf(postgres)("CREATE INDEX CONCURRENTLY completes while a writer or a reader holds a lock", async () => {
    const table = newTable();
    await query(`CREATE TABLE ${table} (name text)`);
    const locks = await locksOf(provide());
    for (const mode of ["exclusive", "shared"] as const) {
      const held = await locks.acquire(newKey(), { mode, ttl: 60_000 });
      // This must be a separate statement, because it cannot run inside a transaction.
      await query(`CREATE INDEX CONCURRENTLY ON ${table} (name)`);
      await held.release();
    }
    await query(`DROP TABLE ${table}`);
  });

  test("inspect reports the holder without side effects", async () => {
    const provider = provide();
    const key = newKey();
    expect(await provider.inspect(key)).toEqual({ key, holders: [], waiters: [] });
    const holder = claim(provider, key);
    const token = await tryAcquire(holder);
    const [seen] = (await provide().inspect(key)).holders;
    expect(seen).toEqual({ owner: "test", mode: "exclusive", fencingToken: token, since: expect.any(Number) });
    await holder.release();
    expect((await provider.inspect(key)).holders).toEqual([]);
  });

  test("the server-side identity of a lock is visible from outside and stable across releases", async () => {
    const claimed = claim(provide({ table: "golden" }), "stock:42");
    await tryAcquire(claimed);
    if (strategy === "for-update") {
      const column = postgres ? "key" : "`key`";
      const sql = `SELECT ${column} FROM golden_rows WHERE ${column} = 'stock:42' FOR UPDATE`;
      expect(await query(`${sql} SKIP LOCKED`)).toEqual([]);
      await claimed.release();
      expect(await query(sql)).toHaveLength(1);
    } else {
      const sql = postgres
        ? "SELECT pg_try_advisory_xact_lock(-6814976405851803583) AS taken"
        : "SELECT IS_FREE_LOCK(CONCAT('dlock:', LEFT(SHA2(CONCAT(DATABASE(), 'a16c5710f088f04113f4223f4a741f03e8d9404d11c57ee7f48f42a1a81f5c35'), 256), 48))) AS taken";
      const taken = async () => Number((await query(sql))[0]?.["taken"]);
      expect(await taken()).toBe(0);
      await claimed.release();
      expect(await taken()).toBe(1);
    }
  });

  test("tables that are dropped while locks are in use are recreated", async () => {
    const table = newTable();
    const locks = await locksOf(provide({ table }));
    const key = newKey();
    const { fencingToken } = await locks.withLock(key, async (lock) => lock);
    await query(`DROP TABLE ${table}`);
    if (strategy === "for-update") await query(`DROP TABLE ${table}_rows`);
    expect((await locks.acquire(key, { waitTimeout: 3_000 })).fencingToken).toBeGreaterThan(fencingToken);
  });

  // On MySQL and MariaDB, `for-update` locks the row, issues the token on another connection, and rolls back.
  const roundTrips = !postgres && strategy === "for-update" ? 3 : 2;
  test(`an uncontended lock costs ${roundTrips} round trips`, async () => {
    const link = await database.link();
    onTestFinished(() => link.close());
    const locks = await locksOf(provide({}, link.url));
    const key = newKey();
    for (let times = 0; times < 2; times++) await locks.withLock(key, async () => {});
    const since = now();
    await locks.withLock(key, async () => {});
    const requests: string[] = [];
    link.intercept((data) => void requests.push(Buffer.from(data).toString()));
    await locks.withLock(key, async () => {});
    // A connection that has not been confirmed for a second is verified with another request.
    assertFasterThan(now() - since, 1_000);
    expect(requests).toHaveLength(roundTrips);
  });

  // Creating an index blocks all writes to the table. A row lock blocks writes to that row.
  test.runIf(postgres)(
    "while the token table is locked, a held lock is reported as held and no lock is leaked",
    async () => {
      const table = newTable();
      const [holder, others] = [await locksOf(provide({ table })), await locksOf(provide({ table }))];
      const [held, free] = [newKey(), newKey()];
      for (const locks of [holder, others]) await locks.withLock(free, async () => {});
      const lock = await holder.acquire(held);
      for (const keep of [
        `LOCK TABLE ${table} IN SHARE MODE`,
        `SELECT 1 FROM ${table} WHERE key = '${free}' FOR UPDATE`,
      ]) {
        const busy = await application(database.url).transaction();
        onTestFinished(async () => void (busy.isCompleted() || (await busy.rollback())));
        await busy.raw(keep);
        const watch = new Stopwatch();
        expect(await others.tryAcquire(held)).toBeUndefined();
        assertFasterThan(await watch.elapsed(), 1_000);
        await expect(others.acquire(held, { waitTimeout: 500 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
        const freeWatch = new Stopwatch();
        await expect(others.tryAcquire(free)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
        assertFasterThan(await freeWatch.elapsed(), 3_000);
        await busy.rollback();
        await (await holder.acquire(free, { waitTimeout: 1_000 })).release();
      }
      await lock.release();
    },
  );

  // PostgreSQL counts the time of idle connections in milliseconds.
  test.skipIf(postgres)("a ttl is rounded up to whole seconds, with one warning", async () => {
    const notices: ProviderNotice[] = [];
    const locks = await locksOf(provide({ emit: (notice) => notices.push(notice) }));
    for (let times = 0; times < 2; times++) {
      const lock = await locks.acquire(newKey(), { ttl: 1_200 });
      expect(lock.ttl).toBe(2_000);
      await lock.release();
    }
    expect(notices).toMatchObject([{ code: "TTL_RAISED", key: expect.any(String) }]);
  });

  test.runIf(strategy === "advisory")(
    "three hundred held locks share one connection and still exclude other claims",
    async () => {
      const ours = await newcomers();
      // With this many concurrent requests on one connection, the last has to wait for the rest.
      const locks = await locksOf(provide(), { backendTimeout: 60_000 });
      const keys = Array.from({ length: 300 }, newKey);
      const held = await Promise.all(keys.map((key) => locks.acquire(key)));
      // And two for short statements.
      expect((await ours()).length).toBeLessThanOrEqual(1 + 2);
      const other = await locksOf(provide());
      for (const key of keys.slice(0, 20)) {
        expect(await locks.tryAcquire(key)).toBeUndefined();
        expect(await other.tryAcquire(key)).toBeUndefined();
      }
      await Promise.all(held.map((lock) => lock.release()));
      for (const key of keys.slice(0, 20)) await (await other.acquire(key, { waitTimeout: 30_000 })).release();
    },
  );
});

describe.runIf(isSelected("pgbouncer") && isSelected("postgres"))("behind pgbouncer", async () => {
  const database = servers.find(({ postgres }) => postgres)?.database;
  if (database === undefined || !isSelected("pgbouncer")) return;
  const pgbouncer = await startPgbouncer(database);
  afterAll(() => pgbouncer.stop());

  test.each(["for-update", "advisory"] as const)("%s is rejected with an explanation", async (strategy) => {
    const provider = sqlProvider({ url: pgbouncer.url }, { strategy });
    onTestFinished(() => provider.close());
    const locks = await createLocks(provider);
    const refusal = { code: "LOCK_CONFIG", field: "strategy", message: expect.stringContaining("pooler") };
    await expect(locks.tryAcquire(newKey())).rejects.toMatchObject(refusal);
    await expect(locks.acquire(newKey())).rejects.toMatchObject(refusal);
    await expect(provider.connect()).rejects.toMatchObject(refusal);
    // dlock changed no setting in a session that other clients now use.
    const knex = application(pgbouncer.url);
    const { rows } = await knex.raw("SELECT current_setting('lock_timeout') AS value");
    expect(rows).toEqual([{ value: "0" }]);
  });
});
