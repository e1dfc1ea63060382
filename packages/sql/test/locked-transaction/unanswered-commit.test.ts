import { createLocks, type Lock, type Locks } from "@dlock/core";
import { createTicket } from "@dlock/core/recipes";
import { lockedTransaction } from "@dlock/sql";
import { until } from "@dlock/testbed/kit";
import mysql from "mysql2/promise";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { newTable, openServers } from "../helpers/server.js";

const unknown = { code: "LOCK_BACKEND", transactionOutcome: "unknown" };
const reset = Object.assign(new Error("reset"), { code: "ECONNRESET" });

/** A wrapper whose COMMIT ends as `commit` does. */
const endingWith = (commit: () => Promise<never>) => ({
  transaction: (scope: (trx: object) => Promise<unknown>) => scope({}).then(commit),
});
const broken = endingWith(() => Promise.reject(reset));

/** For how many more milliseconds the key is blocked. */
async function blockedFor(locks: Locks, key: string): Promise<number> {
  return (await locks.inspect(key)).holders[0]?.expiresIn ?? 0;
}

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database, postgres }) => {
  /** Runs a transaction whose connection breaks while its COMMIT is on the way. */
  async function loseReply(locks: Locks, keys: readonly string[]): Promise<void> {
    const link = await database.link();
    const url = link.url.replace(/^mariadb:/, "mysql:");
    const pool = postgres ? new pg.Pool({ connectionString: url }) : mysql.createPool(url);
    onTestFinished(() => pool.end());
    link.intercept((data) => {
      if (Buffer.from(data).includes("COMMIT")) link.cut();
      return undefined;
    });
    const call = lockedTransaction(locks, pool as pg.Pool, keys, { ttl: 60_000 }, () => {});
    await expect(call).rejects.toMatchObject(unknown);
  }

  test("every key stays blocked for ten seconds after a COMMIT without a reply", async () => {
    await using locks = await createLocks({ url: database.url, table: newTable() });
    await loseReply(locks, ["a", "b"]);
    for (const key of ["a", "b"]) {
      await until(async () => (await blockedFor(locks, key)) <= 10_000);
      expect(await blockedFor(locks, key)).toBeGreaterThan(5_000);
    }
  });

  test.runIf(postgres)(
    "a COMMIT that lacks a privilege frees the key, and rejects with the driver's error",
    async () => {
      await using locks = await createLocks("memory:");
      const [pool, table] = [new pg.Pool({ connectionString: database.url }), newTable()];
      onTestFinished(() => pool.end());
      await pool.query(`CREATE TABLE ${table} (id int);
      CREATE FUNCTION ${table}() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE insufficient_privilege; END';
      CREATE CONSTRAINT TRIGGER refuse AFTER INSERT ON ${table} INITIALLY DEFERRED
        FOR EACH ROW EXECUTE FUNCTION ${table}()`);
      const call = lockedTransaction(locks, pool, "key", (client) => client.query(`INSERT INTO ${table} VALUES (1)`));
      await expect(call).rejects.toBeInstanceOf(pg.DatabaseError);
      await expect(call).rejects.toMatchObject({ code: "42501" });
      expect(await blockedFor(locks, "key")).toBe(0);
    },
  );

  test.each(["advisory", "for-update"])("with %s, the process keeps the lock for that time", async (strategy) => {
    const where = { url: database.url, table: newTable(), strategy };
    await using locks = await createLocks(where);
    await using other = await createLocks(where);
    const startedAt = performance.now();
    await expect(lockedTransaction(locks, broken, "key", { ttl: 3_000 }, () => {})).rejects.toMatchObject(unknown);
    await other.withLock("key", { waitTimeout: 30_000 }, () => {});
    expect(performance.now() - startedAt).toBeGreaterThanOrEqual(3_000);
  });
});

test("the key stays blocked only for the ttl if that is shorter", async () => {
  await using locks = await createLocks("memory:", { ttl: 4_000 });
  await expect(lockedTransaction(locks, broken, "key", () => {})).rejects.toMatchObject({ ...unknown, cause: reset });
  expect(await blockedFor(locks, "key")).toBeGreaterThan(0);
  expect(await blockedFor(locks, "key")).toBeLessThanOrEqual(4_000);
});

test.each([
  ["a missing privilege that ends the session", { code: "42501", severity: "FATAL" }],
  ["a missing privilege on a broken connection", { errno: 1142, sqlState: "42000", fatal: true }],
  ["that code without a reply of the server", { code: "42501" }],
  ["a refused login", { code: "28P01", severity: "ERROR" }],
])("the key stays blocked after %s", async (_, fields) => {
  await using locks = await createLocks("memory:");
  const refusing = endingWith(() => Promise.reject(Object.assign(new Error("denied"), fields)));
  await expect(lockedTransaction(locks, refusing, "key", () => {})).rejects.toMatchObject(unknown);
  expect(await blockedFor(locks, "key")).toBeGreaterThan(0);
});

test("the other keys of a set stay blocked if one is lost while the COMMIT has no reply", async () => {
  await using locks = await createLocks("memory:");
  const silent = endingWith(() => new Promise<never>(() => {}));
  const options = { autoRenew: false, ttl: 600_000, margin: 0 };
  const stuck = lockedTransaction(locks, silent, ["a", "b"], options, (_, set) => set.locks[1]?.extend(500));
  await expect(stuck).rejects.toMatchObject({ code: "LOCK_LOST", transactionOutcome: "unknown" });
  expect(await blockedFor(locks, "a")).toBeGreaterThan(5_000);
  expect(await blockedFor(locks, "a")).toBeLessThanOrEqual(10_000);
});

test("a task that passes on another transaction's unanswered COMMIT frees its own key", async () => {
  await using locks = await createLocks("memory:");
  const outer = lockedTransaction(locks, broken, "outer", () => lockedTransaction(locks, broken, "inner", () => {}));
  await expect(outer).rejects.toMatchObject(unknown);
  expect(await blockedFor(locks, "outer")).toBe(0);
  expect(await blockedFor(locks, "inner")).toBeGreaterThan(0);
});

test("an enclosing holder of the key cannot turn it into a ticket, or free it", async () => {
  await using locks = await createLocks("memory:");
  await locks.withLock("key", async (lock) => {
    await expect(lockedTransaction(locks, broken, "key", { reentrant: true }, () => {})).rejects.toMatchObject(unknown);
    await expect(createTicket(lock, { ttl: 1_000 })).rejects.toThrow("Cannot create a ticket");
  });
  expect(await blockedFor(locks, "key")).toBeGreaterThan(0);
});

test.each([
  ["is missing", undefined],
  ["throws", () => expect.fail("not implemented")],
  ["rejects", () => Promise.reject(new Error("not implemented"))],
  ["returns nothing", () => {}],
  ["never settles", () => new Promise(() => {})],
])("the error is the same if a test double's expireIn %s", async (_, expireIn) => {
  const lock = { ttl: 30_000, signal: new AbortController().signal, throwIfLost() {}, expireIn };
  const locks = { withLock: (_key: string, _options: object, task: (held: Lock) => unknown) => task(lock as never) };
  const call = lockedTransaction(locks as never, broken, "key", () => {});
  await expect(call).rejects.toMatchObject({ ...unknown, cause: reset });
});
