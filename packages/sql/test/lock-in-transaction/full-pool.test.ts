import { createLocks } from "@dlock/core";
import { lockInTransaction, pgExecutor, sqlProvider, type Strategy } from "@dlock/sql";
import { isSelected, startPgbouncer } from "@dlock/testbed";
import pg from "pg";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { newKey } from "../helpers/server.js";
import { sharedDatabase } from "../helpers/shared-database.js";

/** The pooler's connections to the server, which are fewer than the transactions. */
const size = 3;
const requests = 9;
const database = isSelected("postgres") && isSelected("pgbouncer") ? await sharedDatabase("postgres") : undefined;
const pooler = database && (await startPgbouncer(database, { default_pool_size: String(size) }));
afterAll(() => pooler?.stop());

describe.skipIf(pooler === undefined)("behind a pooler whose connections are all used by transactions", () => {
  const setUp = async (strategy: Strategy) => {
    const direct = sqlProvider({ url: database?.url ?? "" }, { strategy });
    await direct.createSchema();
    const locks = await createLocks(direct);
    const pool = new pg.Pool({ connectionString: pooler?.url, max: requests });
    // Only the `version` strategy works behind a pooler. This provider has not connected yet.
    const provider = strategy === "version" ? sqlProvider(pool) : direct;
    onTestFinished(async () => {
      await locks.close();
      await Promise.all([provider.close(), direct.close(), pool.end()]);
    });
    const inTransaction = async (key: string) => {
      const client = await pool.connect();
      try {
        await client.query("BEGIN");
        await lockInTransaction(pgExecutor(client), key, { locks: provider, waitTimeout: 8_000 });
        await client.query("COMMIT");
      } finally {
        client.release();
      }
    };
    return { locks, inTransaction };
  };

  test.each(["version", "for-update", "advisory"] as const)(
    "%s: each transaction gets the lock in turn",
    async (strategy) => {
      const { locks, inTransaction } = await setUp(strategy);
      const one = newKey();
      await Promise.all(Array.from({ length: requests }, () => inTransaction(one)));
      await Promise.all(Array.from({ length: requests }, () => inTransaction(newKey())));
      const held = await locks.acquire(one);
      const waiting = Promise.all(Array.from({ length: requests }, () => inTransaction(one)));
      // Any other application statement would block too, but the holder needs none.
      await held.release();
      await waiting;
      expect((await locks.inspect(one)).holders).toEqual([]);
    },
  );
});
