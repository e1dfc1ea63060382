import { randomBytes } from "node:crypto";
import { Stopwatch } from "@dlock/conformance";
import { createLocks, LockConfigError } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { isSelected, startPgbouncer } from "@dlock/testbed";
import { assertFasterThan, deadlineIn, paced, sleep, staysPending, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import {
  application,
  keyColumn,
  micros,
  newKey,
  newTable,
  openServers,
  provide,
  type Server,
} from "../helpers/server.js";
import { claim, skipMinute, tryAcquire } from "../helpers/store.js";

const servers = await openServers("postgres", "mariadb", "mysql");

/** Locks the row of a key in a transaction, until the test is over or the returned function is called. */
async function lockRow(server: Server, key: string, table = "dlock_leases"): Promise<() => Promise<void>> {
  const trx = await application(server.database.url).transaction();
  await trx.raw(`SELECT * FROM ${table} WHERE ${keyColumn(server)} = ? FOR UPDATE`, [key]);
  const end = async () => void (await trx.rollback());
  onTestFinished(end);
  return end;
}

describe.each(servers)("strategy version on $name", (server) => {
  const { database, postgres } = server;

  test("an attempt after the lease has expired starts a new hold with a higher token", async () => {
    const holder = claim(provide(database.url), newKey(), 50);
    const first = await tryAcquire(holder);
    await sleep(80);
    expect(await holder.renew(1_000)).toBe(false);
    expect(await tryAcquire(holder)).toBeGreaterThan(first ?? 0n);
  });

  test("after a downgrade's reply is lost, the hold continues in either mode, and a retry completes the downgrade", async () => {
    const link = await database.link();
    onTestFinished(() => link.close());
    const key = newKey();
    const provider = provide(link.url);
    const first = claim(provider, newKey());
    await tryAcquire(first);
    await first.downgrade?.();
    const holder = claim(provider, key, 20_000);
    const token = await tryAcquire(holder);
    link.dropReplies();
    await expect(holder.downgrade?.()).rejects.toMatchObject({ retryable: true });
    link.cut();
    link.heal();
    expect(await holder.renew(20_000)).toBe(true);
    const reader = claim(provide(database.url), key, 20_000, { mode: "shared" });
    // On the other servers, the lost reply belonged to the first of two statements.
    expect((await tryAcquire(reader)) !== undefined).toBe(postgres);
    expect(await holder.downgrade?.()).toBe(true);
    expect(await tryAcquire(holder)).toBe(token);
    expect(await tryAcquire(reader)).toBeTypeOf("bigint");
    await Promise.all([holder.release(), reader.release()]);
    expect(await tryAcquire(claim(provide(database.url), key))).toBeTypeOf("bigint");
  });

  test("a claim that only waited writes nothing when it is released", async () => {
    const provider = provide(database.url);
    const key = newKey();
    const holder = claim(provider, key);
    await tryAcquire(holder);
    const waiter = claim(provider, key);
    expect(await tryAcquire(waiter)).toBeUndefined();
    await lockRow(server, key);
    const watch = new Stopwatch();
    await waiter.release();
    assertFasterThan(await watch.elapsed(), 800);
  });

  test("keys are told apart byte by byte, however long they are", async () => {
    const provider = provide(database.url);
    const long = "k".repeat(440);
    const keys = [
      "a",
      "A",
      "a ",
      "é",
      "e\u0301",
      "ß",
      "ss",
      "ﬀ",
      "'; --",
      '"',
      "??",
      ":key",
      "$1",
      "%",
      "_",
      "\\",
      "日本",
      "😀",
    ];
    keys.push(
      long,
      `${long}0123456789`,
      `${long}01234567890`,
      `${long}01234567891`,
      `${"😀".repeat(112)}a`,
      "😀".repeat(113),
    );
    const random = randomBytes(511).toString("hex");
    keys.push(`${random}1`, `${random}2`, `${random}12`);
    for (const key of keys) expect(await tryAcquire(claim(provider, key))).toBeTypeOf("bigint");
    for (const key of keys) expect(await tryAcquire(claim(provider, key))).toBeUndefined();
    for (const key of keys) expect(await provider.forceRelease(key)).toBe(true);
    expect(() => claim(provider, `${random}123`)).toThrow(/^key: .* at most 1024 bytes/);
  });

  test("tokens are exact beyond 2^53, and exceed the one before even when the clock went back", async () => {
    const provider = provide(database.url);
    const key = newKey();
    const holder = claim(provider, key);
    await tryAcquire(holder);
    await holder.release();
    for (const ahead of [2n ** 53n + 2n, 2n ** 60n]) {
      await database.query(`UPDATE dlock_leases SET version = ${ahead} WHERE ${keyColumn(server)} = '${key}'`);
      const next = claim(provider, key);
      expect(await tryAcquire(next)).toBe(ahead + 1n);
      expect((await provider.inspect(key)).holders[0]?.fencingToken).toBe(ahead + 1n);
      expect(await tryAcquire(next)).toBe(ahead + 1n);
      await next.release();
    }
  });

  test("a raised hold keeps its token, and later ones exceed the floor", async () => {
    const provider = provide(database.url);
    const key = newKey();
    const holder = claim(provider, key);
    const token = (await tryAcquire(holder)) ?? 0n;
    for (const floor of [2n ** 60n, 2n ** 59n]) {
      expect(await holder.raise?.(floor)).toBe(true);
      expect(await tryAcquire(holder)).toBe(token);
    }
    await holder.release();
    expect(await holder.raise?.(2n ** 61n)).toBe(false);
    expect(await tryAcquire(claim(provider, key))).toBe(2n ** 60n + 1n);
  });

  test("a row that a transaction has locked is not free, and waiters poll it instead of blocking on the server", async () => {
    const provider = provide(database.url);
    const key = newKey();
    const holder = claim(provider, key, 100);
    await tryAcquire(holder);
    const end = await lockRow(server, key);
    await sleep(150);
    const watch = new Stopwatch();
    expect(await tryAcquire(claim(provider, key))).toBeUndefined();
    assertFasterThan(await watch.elapsed(), 800);
    const waiter = claim(provider, key);
    const aborter = new AbortController();
    let turns = 0;
    setTimeout(() => aborter.abort(), 1_000);
    while (!aborter.signal.aborted) {
      expect(await tryAcquire(waiter)).toBeUndefined();
      await waiter.waitTurn?.(aborter.signal);
      turns++;
    }
    expect(turns).toBeLessThan(40);
    await end();
    expect(await tryAcquire(waiter)).toBeTypeOf("bigint");
  });

  test("a row that a transaction inserted and has yet to commit is not free", async () => {
    const provider = provide(database.url);
    await provider.connect();
    const key = newKey();
    const trx = await application(database.url).transaction();
    onTestFinished(async () => void (await trx.rollback()));
    const columns = `${keyColumn(server)}, claim, owner, version, expires, day`;
    await trx.raw(`INSERT INTO dlock_leases (${columns}) VALUES (?, '', '', 1, 0, 0)`, [key]);
    const watch = new Stopwatch();
    expect(await tryAcquire(claim(provider, key))).toBeUndefined();
    assertFasterThan(await watch.elapsed(), 2_500);
  });

  test(
    "a claim that follows a row lock longer than its ttl still gets a full ttl",
    paced(async (pace) => {
      const provider = provide(database.url);
      const key = newKey();
      const dead = claim(provider, key, 50);
      await tryAcquire(dead);
      const end = await lockRow(server, key);
      const unlocked = sleep(pace * 900).then(async () => {
        const unlockedAt = performance.now();
        await end();
        return unlockedAt;
      });
      await using locks = await createLocks(provider);
      const lock = await locks.acquire(key, { ttl: pace * 600 });
      const [holder] = (await provider.inspect(key)).holders;
      const elapsedMs = performance.now() - (await unlocked);
      expect(holder?.expiresIn).toBeGreaterThan(pace * 600 - elapsedMs - 5);
      expect(await lock.release()).toBe(true);
    }),
  );

  test("a holder that retries while its row is locked gets its token later or an error, but never a refusal", async () => {
    const [provider, key] = [provide(database.url), newKey()];
    const holder = claim(provider, key, 60_000);
    const token = await tryAcquire(holder);
    const end = await lockRow(server, key);
    await expect(holder.tryAcquire(deadlineIn(200))).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    const again = tryAcquire(holder);
    expect(await staysPending(again, 100)).toBe(true);
    await end();
    expect(await again).toBe(token);
  });

  test("a renewal that waits for a locked row rejects in time and leaves no statement running on the server", async () => {
    const provider = provide(database.url);
    const key = newKey();
    const holder = claim(provider, key, 60_000);
    await tryAcquire(holder);
    await lockRow(server, key);
    const watch = new Stopwatch();
    await expect(holder.renew(900)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    assertFasterThan(await watch.elapsed(), 1_000);
    await until(async () => (await database.sessions()).every(({ waits }) => !waits), 2_000);
  });

  test("8 processes racing for 10 new keys without a table see no errors, at any isolation level", async () => {
    const levels = postgres
      ? ["read committed", "repeatable read", "serializable"]
      : ["READ-UNCOMMITTED", "READ-COMMITTED", "REPEATABLE-READ", "SERIALIZABLE"];
    const isolation = server.name === "mysql" ? "transaction_isolation" : "tx_isolation";
    const name = new URL(database.url).pathname.slice(1);
    const set = (level: string) =>
      database.query(
        postgres
          ? `ALTER DATABASE ${name} SET default_transaction_isolation = '${level}'`
          : `SET GLOBAL ${isolation} = '${level}'`,
      );
    onTestFinished(async () => void (await set(postgres ? "read committed" : "REPEATABLE-READ")));
    const pooler =
      postgres && isSelected("pgbouncer") ? await startPgbouncer(database, { default_pool_size: "8" }) : undefined;
    onTestFinished(() => pooler?.stop());
    // Behind a pooler dlock sets nothing in the session, because other clients may share it.
    for (const url of [database.url, ...(pooler ? [pooler.url] : [])]) {
      for (const level of url === database.url ? levels : levels.slice(-1)) {
        await set(level);
        const table = newTable();
        const providers = Array.from({ length: 8 }, () => sqlProvider({ url }, { table, connections: 2 }));
        const tokens = await Promise.all(
          Array.from({ length: 10 }, (_, index) =>
            Promise.all(providers.map((provider) => tryAcquire(claim(provider, `fresh ${index}`), 60_000))),
          ),
        );
        for (const one of tokens) expect(one.filter((token) => token !== undefined)).toHaveLength(1);
        await Promise.all(providers.map((provider) => provider.close()));
      }
    }
  });

  test("an application that fills its own pool for two ttl keeps its lock", async () => {
    const knex = application(database.url, { pool: { min: 0, max: 2 }, acquireConnectionTimeout: 1_000 });
    const locks = await createLocks(sqlProvider(knex));
    onTestFinished(() => locks.close());
    const taken = [await knex.transaction(), await knex.transaction()];
    await expect(knex.raw("SELECT 1")).rejects.toThrow(/Timeout acquiring a connection/);
    const lock = await locks.acquire(newKey(), { ttl: 600 });
    await sleep(1_200);
    lock.throwIfLost();
    expect(await lock.release()).toBe(true);
    for (const trx of taken) await trx.rollback();
  });

  test("an application pool of two stays usable with 10 locks held and 100 awaited, and waiters for 100 keys use four connections", async () => {
    const before = (await database.sessions()).length;
    const knex = application(database.url, { pool: { min: 0, max: 2 } });
    const provider = sqlProvider(knex);
    const locks = await createLocks(provider);
    onTestFinished(() => locks.close());
    const keys = Array.from({ length: 10 }, newKey);
    const held = await Promise.all(keys.map((key) => locks.acquire(key, { ttl: 1_000 })));
    const waits = Array.from({ length: 100 }, (_, index) => locks.acquire(keys[index % 10] ?? "", { ttl: 2_000 }));
    for (let queries = 0; queries < 50; queries++) {
      const watch = new Stopwatch();
      await knex.raw("SELECT 1");
      assertFasterThan(await watch.elapsed(), 1_000);
    }
    expect((await database.sessions()).length - before).toBeLessThanOrEqual(2 + 4);
    for (const lock of held) await lock.release();
    for (const wait of waits) await (await wait).release();
    await provider.close();
  });

  test("a thousand waiters for one key cost one connection", async () => {
    const holder = claim(provide(database.url), "the one key");
    await tryAcquire(holder);
    const before = (await database.sessions()).length;
    const provider = provide(database.url);
    await using locks = await createLocks(provider);
    const aborter = new AbortController();
    const waits = Array.from({ length: 1_000 }, () =>
      locks.acquire("the one key", { signal: aborter.signal }).catch(() => "abandoned"),
    );
    for (let polls = 0; polls < 10; polls++) {
      await sleep(50);
      expect((await database.sessions()).length - before).toBeLessThanOrEqual(1);
    }
    aborter.abort();
    expect(new Set(await Promise.all(waits))).toEqual(new Set(["abandoned"]));
    await locks.close();
    await holder.release();
  });

  test("no connection is leaked by two hundred cycles of taking, aborting, timing out and killing", async () => {
    const before = (await database.sessions()).map(({ id }) => id);
    const provider = provide(database.url, { connections: 4 });
    await using locks = await createLocks(provider);
    const keys = Array.from({ length: 5 }, newKey);
    const mine = async () => (await database.sessions()).filter(({ id }) => !before.includes(id));
    let cycles = 0;
    const cycle = async () => {
      while (cycles++ < 200) {
        const key = keys[cycles % keys.length] ?? "";
        const aborter = new AbortController();
        if (cycles % 3 === 1) setTimeout(() => aborter.abort(), Math.random() * 4);
        const options =
          cycles % 3 === 2 ? { waitTimeout: Math.random() * 4 } : { signal: aborter.signal, waitTimeout: 2_000 };
        await locks.acquire(key, options).then(
          (lock) => lock.release(),
          () => {},
        );
        // The session may already have ended.
        if (cycles % 20 === 0) for (const { id } of await mine()) await database.terminate(id).catch(() => {});
      }
    };
    await Promise.all(Array.from({ length: 8 }, cycle));
    expect((await mine()).length).toBeLessThanOrEqual(4);
    // The first request on a connection that was just killed gets an error.
    const free = async (key: string) => (await provider.inspect(key).catch(() => undefined))?.holders.length === 0;
    for (const key of keys) await until(() => free(key));
    await locks.close();
    await provider.close();
    await until(async () => (await mine()).length === 0);
  });

  test("rows that have been free for a day are deleted, unless their token is ahead of the clock or they are held", async () => {
    const table = newTable();
    await provide(database.url, { table }).createSchema();
    const [hour, at] = [3_600_000_000, micros(server)];
    const day = Math.floor(Date.now() / 86_400_000);
    const rows: readonly (readonly [string, string, string, string, number])[] = [
      ["free", "", `${at} - 50 * ${hour}`, "0", day - 2],
      ["dead", "x", `${at} - 50 * ${hour}`, `${at} - 49 * ${hour}`, day - 2],
      ["recent", "", `${at} - 20 * ${hour}`, "0", day - 1],
      ["ahead", "", `${at} + ${hour}`, "0", day - 2],
      ["held", "x", `${at} - 50 * ${hour}`, `${at} + ${hour}`, day - 2],
    ];
    const column = keyColumn(server);
    const insert = ([key, claimed, version, expires, on]: (typeof rows)[number]) =>
      database.query(
        `INSERT INTO ${table} (${column}, claim, owner, version, expires, day) VALUES ('${key}', '${claimed}', '', ${version}, ${expires}, ${on})`,
      );
    for (const row of rows) await insert(row);
    const keys = async () =>
      (await database.query(`SELECT ${column} AS k FROM ${table} ORDER BY ${column}`)).map((row) => String(row["k"]));
    const provider = provide(database.url, { table });
    await provider.connect();
    await expect.poll(keys, { timeout: 10_000 }).toEqual(["", "ahead", "held", "recent"]);
    if (rows[0]) await insert(rows[0]);
    skipMinute();
    for (let release = 0; release < 100; release++) {
      const holder = claim(provider, "recent");
      await tryAcquire(holder);
      await holder.release();
    }
    await expect.poll(keys, { timeout: 10_000 }).toEqual(["", "ahead", "held", "recent"]);
  });

  test("neither the sweep nor an operation on another key waits for a row that a transaction has locked", async () => {
    const table = newTable();
    await tryAcquire(claim(provide(database.url, { table }), "locked"));
    await lockRow(server, "locked", table);
    const watch = new Stopwatch();
    const provider = provide(database.url, { table });
    await provider.connect();
    // Operations on another key do not wait either.
    const other = claim(provider, "other");
    expect(await tryAcquire(other)).toBeTypeOf("bigint");
    expect(await other.renew(1_000)).toBe(true);
    await other.release();
    expect(await tryAcquire(other)).toBeUndefined();
    expect(await tryAcquire(claim(provider, "other"))).toBeTypeOf("bigint");
    assertFasterThan(await watch.elapsed(), 800);
  });

  test("a dropped table is recreated, and its holders learn that they lost their locks", async () => {
    const table = newTable();
    const provider = provide(database.url, { table });
    const holder = claim(provider, "key");
    const token = await tryAcquire(holder);
    await database.query(`DROP TABLE ${table}`);
    expect(await holder.renew(1_000)).toBe(false);
    expect(await tryAcquire(claim(provider, "key"))).toBeGreaterThan(token ?? 0n);
  });

  test("a foreign table and a table with another layout are rejected", async () => {
    const [theirs, newer] = [newTable(), newTable()];
    await database.query(`CREATE TABLE ${theirs} (a int)`);
    await expect(provide(database.url, { table: theirs }).connect()).rejects.toMatchObject({
      code: "LOCK_CONFIG",
      field: "table",
    });
    await provide(database.url, { table: newer }).createSchema();
    await database.query(`UPDATE ${newer} SET version = 2 WHERE ${keyColumn(server)} = ''`);
    const provider = provide(database.url, { table: newer });
    for (const use of [
      () => provider.connect(),
      () => provider.createSchema(),
      () => tryAcquire(claim(provider, "key")),
    ]) {
      await expect(use()).rejects.toThrow(/supports layout 2/);
    }
  });

  test("a wrong password, a missing database and a missing permission each get a specific error that hides the password", async () => {
    const wrong = new URL(database.url);
    wrong.password = "sesame";
    const nowhere = new URL(database.url);
    nowhere.pathname = "/nowhere";
    for (const url of [wrong, nowhere]) {
      const refused = provide(url.href).connect();
      await expect(refused).rejects.toBeInstanceOf(LockConfigError);
      await expect(refused).rejects.not.toThrow(/sesame/);
    }
  });

  test("close is idempotent, and later calls are rejected", async () => {
    const provider = provide(database.url);
    const key = newKey();
    await tryAcquire(claim(provider, key));
    const turn = claim(provider, key)
      .waitTurn?.(new AbortController().signal)
      .catch((error: unknown) => error);
    await Promise.all([provider.close(), provider.close()]);
    expect(await turn).toMatchObject({ code: "LOCK_CLOSED" });
    const late = await Promise.allSettled([
      tryAcquire(claim(provider, key)),
      provider.inspect(key),
      provider.connect(),
    ]);
    for (const one of late) expect(one).toMatchObject({ status: "rejected", reason: { code: "LOCK_CLOSED" } });
  });
});
