import { createLocks } from "@dlock/core";
import { lockInTransaction } from "@dlock/sql";
import { isSelected, startPgbouncer } from "@dlock/testbed";
import { paced, sleep } from "@dlock/testbed/kit";
import pg from "pg";
import { expect, onTestFinished, test } from "vitest";
import { application, newKey, newTable } from "../helpers/server.js";
import { sharedDatabase } from "../helpers/shared-database.js";

test.runIf(isSelected("postgres") && isSelected("pgbouncer"))(
  "a renewal enters the pooler's queue even when all of dlock's connections are already waiting there",
  paced(async (pace) => {
    const pooler = await startPgbouncer(await sharedDatabase("postgres"), { default_pool_size: "1" });
    onTestFinished(() => pooler.stop());
    const [first, second] = await Promise.all(
      [1, 2].map(async () => {
        const client = new pg.Client(pooler.url);
        await client.connect();
        onTestFinished(() => client.end());
        return client;
      }),
    );
    const ttl = 6_000 * pace;
    const locks = await createLocks(pooler.url, { ttl, backendTimeout: 10 * ttl });
    onTestFinished(() => locks.close());
    const held = await locks.acquire(newKey());
    // The application has the only session of the pooler, for two transactions in turn. The renewal is due after a third of the ttl.
    await first!.query("BEGIN");
    const others = Array.from({ length: 8 }, async () => (await locks.acquire(newKey())).release());
    await sleep(ttl / 2);
    const next = second!.query("BEGIN");
    await sleep(ttl / 4);
    await first!.query("COMMIT");
    await next;
    await sleep(ttl / 2);
    held.throwIfLost();
    await second!.query("COMMIT");
    await Promise.all(others);
    expect(await held.release()).toBe(true);
  }),
);

test.runIf(isSelected("postgres") && isSelected("pgbouncer"))(
  "a renewal that waits in a full pooler is reported",
  async () => {
    const pooler = await startPgbouncer(await sharedDatabase("postgres"), { default_pool_size: "1" });
    onTestFinished(() => pooler.stop());
    const warnings: string[] = [];
    const locks = await createLocks(pooler.url, { on: { warning: ({ message }) => void warnings.push(message) } });
    onTestFinished(() => locks.close());
    await locks.acquire(newKey(), { ttl: 3_000 });
    const client = new pg.Client(pooler.url);
    await client.connect();
    onTestFinished(() => client.end());
    await client.query("BEGIN");
    await expect.poll(() => warnings.join()).toContain("give dlock a pool of its own");
  },
);

test.runIf(isSelected("postgres") && isSelected("pgbouncer")).each(["version", "for-update", "advisory"] as const)(
  "with %s, locks that have not connected serve the transaction that fills the pooler",
  async (strategy) => {
    const [database, table] = [await sharedDatabase("postgres"), newTable()];
    await using others = await createLocks(`${database.url}?strategy=${strategy}&table=${table}`, { connect: true });
    const pooler = await startPgbouncer(database, { default_pool_size: "1" });
    onTestFinished(() => pooler.stop());
    await using locks = await createLocks(`${pooler.url}?strategy=${strategy}&table=${table}`);
    await application(pooler.url).transaction(async (trx) => {
      await lockInTransaction(trx, ["a", "b"], { locks });
      expect(await others.tryAcquire("b")).toBeUndefined();
    });
  },
);
