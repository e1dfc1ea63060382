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

  /** Lets a holder ask for a connection while transactions have them all, and wait for its lock. */
  const starve = async (request: () => Promise<unknown>, query: () => Promise<unknown>, ask: () => void) => {
    const ends = Array.from({ length: size + 2 }, () =>
      request().then(
        () => "done",
        (error: unknown) => error,
      ),
    );
    await sleep(300);
    await query();
    ask();
    const errors = (await Promise.all(ends)).filter((end) => end !== "done");
    expect(errors.length).toBeGreaterThan(0);
    expect(errors.length).toBeLessThan(size + 2);
    for (const error of errors) {
      expect(error).toBeInstanceOf(LockBackendError);
      expect(String(error)).toMatch(/all 3 connections of a pool are in transactions that wait/);
    }
  };

  test("a holder gets a connection although transactions that wait for its lock had them all: one of them gives up", async () => {
    const knex = application(database.url, { pool: { min: 0, max: size } });
    const { locks, key } = await setUp(sqlProvider(knex));
    const held = await locks.acquire(key);
    const request = () => knex.transaction((trx) => lockInTransaction(trx, key));
    await starve(
      request,
      async () => knex.raw("SELECT 1"),
      () => void held.release(),
    );
  });

  test.runIf(postgres)("so it does with a pool of pg", async () => {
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

  test("transactions that have a pool to themselves wait on while others have the lock in turn", async () => {
    const knex = application(database.url, { pool: { min: 0, max: size } });
    const { locks, key } = await setUp(sqlProvider({ url: database.url }));
    await locks.withLock(key, () => {});
    // Transactions have no place in the queue, so they get the lock only by chance while these go on. That has to end, after three looks at the pool.
    const end = now() + 3_500;
    const hold = async () => {
      while (now() < end) await locks.withLock(key, () => sleep(20));
    };
    const holding = [hold(), hold()];
    const requests = Array.from({ length: size }, () => knex.transaction((trx) => lockInTransaction(trx, key)));
    const ends = await Promise.allSettled([...requests, ...holding]);
    expect(ends.filter(({ status }) => status === "rejected")).toEqual([]);
  });
});
