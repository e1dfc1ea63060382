import { createLocks } from "@dlock/core";
import { lockInTransaction, pgExecutor, sqlProvider } from "@dlock/sql";
import pg from "pg";
import type { OpenLocker } from "../locker.js";

/** The size of the application's pool. */
const max = 20;

type Lock = (client: pg.PoolClient, key: string) => Promise<void>;

/** Returns a locker that runs one statement per transaction, after calling `lock`. */
function inTransactions(pool: pg.Pool, lock: Lock, close: () => Promise<void>): Awaited<ReturnType<OpenLocker>> {
  return {
    acquire: async (key) => {
      const client = await pool.connect();
      await client.query("BEGIN");
      await lock(client, key);
      await client.query("SELECT 1");
      return async () => {
        await client.query("COMMIT");
        client.release();
      };
    },
    close: async () => {
      await close();
      await pool.end();
    },
  };
}

/** Requests without a lock. */
export const openUnlocked: OpenLocker = (url) =>
  inTransactions(
    new pg.Pool({ connectionString: url, max }),
    async () => {},
    async () => {},
  );

/** Requests that take the lock in their transactions. */
export const openInside: OpenLocker = async (url) => {
  const pool = new pg.Pool({ connectionString: url, max });
  const provider = sqlProvider(pool);
  await provider.createSchema();
  const lock: Lock = (client, key) => lockInTransaction(pgExecutor(client), key, { locks: provider });
  return inTransactions(pool, lock, () => provider.close());
};

/** Requests that acquire the lock before they take a connection, as `lockedTransaction` does. */
export const openBefore: OpenLocker = async (url) => {
  const pool = new pg.Pool({ connectionString: url, max });
  const provider = sqlProvider(pool);
  const locks = await createLocks(provider);
  const close = async () => {
    await locks.close();
    await provider.close();
  };
  const work = inTransactions(pool, async () => {}, close);
  return {
    acquire: async (key) => {
      const lock = await locks.acquire(key);
      const commit = await work.acquire(key);
      return async () => {
        await commit();
        await lock.release();
      };
    },
    close: () => work.close(),
  };
};
