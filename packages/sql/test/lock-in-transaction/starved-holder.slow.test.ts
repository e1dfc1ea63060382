import { createLocks, LockBackendError } from "@dlock/core";
import { lockInTransaction, pgExecutor, sqlProvider } from "@dlock/sql";
import { now, sleep } from "@dlock/testbed/kit";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, newKey, openServers } from "../helpers/server.js";

const size = 3;

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database, postgres }) => {
  const setUp = async (provider: ReturnType<typeof sqlProvider>) => {
    const locks = await createLocks(provider);
    onTestFinished(async () => {
      await locks.close();
      await provider.close();
    });
    return { locks, key: newKey() };
  };

  /** Makes a holder request a connection while all connections are in transactions that wait for its lock. */
  const starve = async (request: () => Promise<unknown>, query: () => Promise<unknown>, send: () => void) => {
    const ends = Array.from({ length: size + 2 }, () =>
      request().then(
        () => "done",
        (error: unknown) => error,
      ),
    );
    await sleep(300);
    await query();
    send();
    const errors = (await Promise.all(ends)).filter((end) => end !== "done");
    expect(errors.length).toBeGreaterThan(0);
    expect(errors.length).toBeLessThan(size + 2);
    for (const error of errors) {
      expect(error).toBeInstanceOf(LockBackendError);
      expect(String(error)).toMatch(/all 3 connections of a pool are in transactions that wait/);
    }
  };

  test("when waiting transactions exhaust the pool, one is rejected so that a holder with any owner gets a connection", async () => {
    const knex = application(database.url, { pool: { min: 0, max: size } });
    const { locks, key } = await setUp(sqlProvider(knex));
    const held = await locks.acquire(key, { owner: "api-1" });
    const request = () => knex.transaction((trx) => lockInTransaction(trx, key, { locks }));
    await starve(
      request,
      async () => knex.raw("SELECT 1"),
      () => void held.release(),
    );
  });

  test.runIf(postgres)("the holder also gets a connection from an exhausted pg pool", async () => {
    const pool = new pg.Pool({ connectionString: database.url, max: size });
    onTestFinished(() => pool.end());
    const provider = sqlProvider(pool);
    const { locks, key } = await setUp(provider);
    const held = await locks.acquire(key);
    const request = async () => {
      const client = await pool.connect();
      try {
        await client.query("BEGIN");
        await lockInTransaction(pgExecutor(client), key, { locks: provider });
      } finally {
        await client.query("ROLLBACK");
        client.release();
      }
    };
    await starve(
      request,
      () => pool.query("SELECT 1"),
      () => void held.release(),
    );
  });

  test("transactions that fill a pool keep waiting as long as the lock changes hands", async () => {
    const knex = application(database.url, { pool: { min: 0, max: size } });
    const { locks, key } = await setUp(sqlProvider({ url: database.url }));
    await locks.withLock(key, () => {});
    // Transactions do not join the queue, so they get the lock only by chance while these holders continue. Stop the
    // holders after three checks of the pool.
    const end = now() + 3_500;
    const hold = async () => {
      while (now() < end) await locks.withLock(key, () => sleep(20));
    };
    const holding = [hold(), hold()];
    const requests = Array.from({ length: size }, () =>
      knex.transaction((trx) => lockInTransaction(trx, key, { locks })),
    );
    const ends = await Promise.allSettled([...requests, ...holding]);
    expect(ends.filter(({ status }) => status === "rejected")).toEqual([]);
  });
});
