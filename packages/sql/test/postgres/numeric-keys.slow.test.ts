import { randomUUID } from "node:crypto";
import { createLocks, type LockProvider, type Locks } from "@dlock/core";
import { prefix, quorum } from "@dlock/core/combinators";
import { once, runNow } from "@dlock/core/recipes";
import { lockedTransaction, lockInTransaction, sqlProvider } from "@dlock/sql";
import { until } from "@dlock/testbed/kit";
import { Client } from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newTable, openServers } from "../helpers/server.js";

const numeric = { strategy: "advisory", keys: "numeric" } as const;
const keys = ["42", "0", "-1", "9223372036854775807", "-9223372036854775808", "7,42", "-2147483648,2147483647", "0,-1"];

/** The arguments of an advisory lock function for the key. They are quoted, so that the smallest numbers parse. */
const argumentsOf = (key: string): string => (key.includes(",") ? `'${key.replace(",", "', '")}'` : `'${key}'`);

async function locksOf(provider: LockProvider): Promise<Locks> {
  const locks = await createLocks(provider);
  onTestFinished(() => locks.close());
  return locks;
}

describe.each(await openServers("postgres"))("numeric keys on $name", ({ database }) => {
  const table = newTable();
  const provide = () => openProvider(database.url, { ...numeric, table });
  const open = () => locksOf(provide());

  /** Opens a session of the code that does not use dlock. */
  async function plainSession() {
    const client = new Client(database.url);
    await client.connect();
    onTestFinished(async () => {
      await client.query("ROLLBACK; SELECT pg_advisory_unlock_all()");
      await client.end();
    });
    const value = async (sql: string): Promise<unknown> => (await client.query(`SELECT ${sql} AS v`)).rows[0].v;
    const call = (name: string, key: string) => value(`${name}(${argumentsOf(key)})`);
    const owner = `PostgreSQL session ${String(await value("pg_backend_pid()"))}`;
    /** Whether an exclusive and a shared lock are available. */
    const available = async (key: string) => [
      await call("pg_try_advisory_xact_lock", key),
      await call("pg_try_advisory_xact_lock_shared", key),
    ];
    return { client, call, owner, available };
  }
  const untilWaiting = () =>
    until(async () => (await database.query("SELECT 1 FROM pg_locks WHERE NOT granted")).length > 0);
  const holdersOf = async (locks: Locks, key: string) =>
    (await locks.inspect(key)).holders.map(({ owner, mode, fencingToken }) => [owner, mode, fencingToken]);
  const listed = async (locks: Locks, pattern?: string) => {
    const found: string[] = [];
    for await (const { key } of locks.list(pattern)) found.push(key);
    return found.sort();
  };

  test("dlock's locks exclude plain SQL, in both forms and both modes", async () => {
    const [locks, plain] = [await open(), await plainSession()];
    for (const mode of ["exclusive", "shared"] as const) {
      const held = await Promise.all(keys.map((key) => locks.acquire(key, { mode, owner: "new" })));
      expect(await listed(locks)).toEqual(keys.toSorted());
      for (const lock of held) {
        expect(await plain.available(lock.key)).toEqual([false, mode === "shared"]);
        expect(await holdersOf(locks, lock.key)).toEqual([["new", mode, lock.fencingToken]]);
      }
      await Promise.all(held.map((lock) => lock.release()));
      for (const key of keys) expect(await plain.available(key)).toEqual([true, true]);
    }
  });

  test.each(["lock", "xact_lock", "lock_shared", "xact_lock_shared"])(
    "pg_advisory_%s excludes dlock, which then gets a larger token",
    async (name) => {
      const [locks, plain] = [await open(), await plainSession()];
      const mode = name.endsWith("shared") ? "shared" : "exclusive";
      for (const key of ["-42", "7,-42"]) {
        const earlier = await locks.withLock(key, ({ fencingToken }) => fencingToken);
        await plain.client.query("BEGIN");
        await plain.call(`pg_advisory_${name}`, key);
        expect(await holdersOf(locks, key)).toEqual([[plain.owner, mode, 0n]]);
        expect(await locks.tryAcquire(key)).toBeUndefined();
        const reader = await locks.tryAcquire(key, { mode: "shared" });
        expect(reader !== undefined).toBe(mode === "shared");
        await reader?.release();

        const waiting = locks.acquire(key, { owner: "new" });
        await untilWaiting();
        await plain.client.query("COMMIT; SELECT pg_advisory_unlock_all()");
        const lock = await waiting;
        expect(lock.fencingToken).toBeGreaterThan(earlier);
        expect(await holdersOf(locks, key)).toEqual([["new", "exclusive", lock.fencingToken]]);
        await lock.release();
      }
    },
  );

  test("a pair is not the same lock as the bigint with its bits", async () => {
    const [locks, plain] = [await open(), await plainSession()];
    await plain.call("pg_advisory_lock", "42");
    expect(await holdersOf(locks, "0,42")).toEqual([]);
    expect(await locks.tryAcquire("0,42")).toBeDefined();
  });

  test("a downgraded lock admits a plain reader, and inspect shows both", async () => {
    const [locks, plain] = [await open(), await plainSession()];
    const lock = await locks.acquire("7,42", { owner: "new" });
    await lock.downgrade();
    expect(await plain.available("7,42")).toEqual([false, true]);
    await plain.call("pg_advisory_lock_shared", "7,42");
    expect(await holdersOf(locks, "7,42")).toEqual([
      ["new", "shared", lock.fencingToken],
      [plain.owner, "shared", 0n],
    ]);
  });

  test.each(["42", "7,42"])("transactions lock %s with the same id", async (key) => {
    const [provider, plain, knex] = [provide(), await plainSession(), application(database.url)];
    await lockedTransaction(await locksOf(provider), knex, key, async () => {
      expect(await plain.available(key)).toEqual([false, false]);
    });
    const options = { locks: provider };
    await plain.call("pg_advisory_lock", key);
    await knex.transaction(async (trx) => {
      const attempt = lockInTransaction(trx, key, { ...options, waitTimeout: 0 });
      await expect(attempt).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
      await expect(lockInTransaction(trx, "042", options)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
      const waiting = lockInTransaction(trx, key, options);
      await untilWaiting();
      await plain.call("pg_advisory_unlock", key);
      await waiting;
      expect(await plain.available(key)).toEqual([false, false]);
    });
    expect(await plain.available(key)).toEqual([true, true]);
  });

  test("a holder notices that its session was terminated", async () => {
    const lock = await (await open()).acquire("7,42");
    await database.query("SELECT pg_terminate_backend(pid) FROM pg_locks WHERE classid = 7 AND objid = 42");
    await until(() => lock.signal.aborted);
    expect(lock.signal.reason).toMatchObject({ code: "LOCK_LOST" });
  });

  test("forceRelease gets a receipt from a dlock holder, and refuses a plain one", async () => {
    const [holder, operator, plain] = [await open(), await open(), await plainSession()];
    const { fencingToken, signal } = await holder.acquire("7,42", { ttl: 6_000 });
    expect(await operator.forceRelease("7,42", { fencingToken })).toMatchObject({ certain: true });
    expect(signal.aborted).toBe(true);

    await plain.call("pg_advisory_lock", "7,42");
    expect((await operator.forceRelease("7,42", { fencingToken })).ended).toEqual([]);
    await expect(operator.forceRelease("7,42", { any: true })).rejects.toThrow(`is held by ${plain.owner}`);
    expect(await operator.tryAcquire("7,42")).toBeUndefined();
  });

  test("list shows a lock that only plain SQL has ever taken, and no hashed lock", async () => {
    const [locks, plain] = [await open(), await plainSession()];
    await (await locksOf(openProvider(database.url, { strategy: "advisory", table }))).acquire("text");
    await locks.withLock("dlock:health", () => {});
    await locks.acquire(`dlock-doctor:${randomUUID()}`);
    for (const key of ["5,1", "51"]) await plain.call("pg_advisory_lock", key);
    expect(await listed(locks)).toEqual(["5,1", "51"]);
    expect(await listed(locks, "5,*")).toEqual(["5,1"]);
  });

  test("once marks its finished run, so that another process can run the job now", async () => {
    const [first, second] = [await open(), await open()];
    const job = { atLeast: 60_000, ttl: 3_000 };
    expect(await once(first, "9", job, () => 1)).toEqual({ result: 1 });
    expect(await once(second, "9", job, () => 2)).toBeUndefined();
    expect(await runNow(second, "9", () => 3)).toBe(3);
    expect(await listed(first)).toEqual(["9"]);
  });

  test("a quorum keeps its fencing guarantee", () => {
    const members = [provide(), provide(), provide()];
    expect(quorum(members).guarantees.fencing).toBe("unless-data-and-clock-lost");
  });

  test("every other key is refused", async () => {
    const locks = await open();
    const refusal = { code: "LOCK_CONFIG", field: "key", message: expect.stringContaining('such as "42"') };
    const spellings = ["042", "+42", "-0", " 42", "42\n", "4e2", "42.0", "0x2a", "４２", "7, 42", "7,042", "7,", ",7"];
    const outOfRange = ["9223372036854775808", "-9223372036854775809", "2147483648,1", "1,-2147483649", "1,2,3"];
    for (const key of [...spellings, ...outOfRange, "-", "order:42", "order#forced:1"]) {
      const expected = key.includes("\n") ? { code: "LOCK_CONFIG" } : refusal;
      await expect(locks.acquire(key), key).rejects.toMatchObject(expected);
      await expect(locks.inspect(key), key).rejects.toMatchObject(expected);
    }
    const acquireWith = async (start: string) => (await locksOf(prefix(provide(), start))).acquire("42");
    await expect(acquireWith("billing:")).rejects.toMatchObject(refusal);
    await acquireWith("7,");
    expect(await (await plainSession()).available("7,42")).toEqual([false, false]);
  });

  test("the option can stand in the URL", async () => {
    const locks = await createLocks(`${database.url}?strategy=advisory&keys=numeric&table=${table}`);
    onTestFinished(() => locks.close());
    await locks.acquire("42");
    expect(await (await plainSession()).available("42")).toEqual([false, false]);
  });
});

test.each([
  "postgres://127.0.0.1/app?keys=numeric",
  "postgres://127.0.0.1/app?strategy=for-update&keys=numeric",
  "postgres://127.0.0.1/app?strategy=advisory&keys=numbers",
  "mysql://127.0.0.1/app?strategy=advisory&keys=numeric",
])("%s is refused", async (url) => {
  await expect(createLocks(url)).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "keys" });
});

test("SQLite refuses the option", () => {
  expect(() => sqlProvider({ filename: "locks.db" }, { keys: "numeric" })).toThrow(/keys.*PostgreSQL/);
});
