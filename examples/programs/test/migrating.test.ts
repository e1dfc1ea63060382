import { createLocks, type Locks } from "@dlock/core";
import { isSelected, startPostgres, startRedis } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import type { Redis } from "ioredis";
import pg, { type PoolClient } from "pg";
import { expect, onTestFinished, test } from "vitest";
import { blocksOf, expectNoWarnings, importCode, type Work } from "./import-block.js";

interface Instance {
  readonly locks?: Locks;
  readonly redis?: Redis;
  withOrder(id: number, task: Work): Promise<void>;
}

async function startInstance(code: string, scope: object): Promise<Instance> {
  const instance = await importCode<Instance>(code.replace("const redis", "export const redis"), scope);
  if (instance.locks) expectNoWarnings(instance.locks);
  onTestFinished(async () => {
    await instance.locks?.close();
    instance.redis?.disconnect();
  });
  // An instance that is still connecting would not compete.
  await instance.withOrder(1, async () => {});
  return instance;
}

/** Each instance increments a counter ten times, and two holders would lose an update. */
async function expectExclusion(...fleet: Instance[]): Promise<void> {
  let count = 0;
  async function increment(): Promise<void> {
    const before = count;
    await sleep(10);
    count = before + 1;
  }
  async function run(instance: Instance): Promise<void> {
    for (let round = 0; round < 10; round++) await instance.withOrder(42, increment);
  }
  await Promise.all(fleet.map(run));
  expect(count).toBe(10 * fleet.length);
}

/** Replaces three instances one by one: first with the guide's code, and then without its transitional option. */
async function rollOut(heading: string, transitional: string, scope: object): Promise<Instance[]> {
  const [before = "", after = ""] = blocksOf("migrating-to-dlock.md", heading);
  expect(after).toContain(transitional);
  const instances: Instance[] = [];
  for (const code of [before, after, after.replace(transitional, "")].flatMap((code) => [code, code, code])) {
    instances.push(await startInstance(code, scope));
    if (instances.length > 3) await expectExclusion(...instances.slice(-3));
  }
  return instances;
}

test.runIf(isSelected("redis"))("the rollout from SET NX has one holder at every step", async () => {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const url = `${redis.url}/2?keyPrefix=shop:`;
  const instances = await rollOut("From your own `SET NX` lock", ', order: "none"', { url });
  // The guide's replacement for EXISTS also sees a lock of the old code.
  await instances[0]!.withOrder(42, async () => {
    expect((await instances[3]!.locks!.inspect("order:42")).holders).toHaveLength(1);
  });
});

async function openPostgres() {
  const postgres = await startPostgres();
  onTestFinished(() => postgres.stop());
  // `end` does not wait for the connections to close, so they may see the server stop.
  const pool = new pg.Pool({ connectionString: postgres.url }).on("error", () => {});
  onTestFinished(() => pool.end());
  return { pool, url: postgres.url };
}

test.runIf(isSelected("postgres"))("the rollout from advisory locks has one holder at every step", async () => {
  const { pool } = await openPostgres();
  const heading = "From your own advisory locks";
  const instances = await rollOut(heading, ', waiting: "queue"', { pool });

  type Guide = { lockOrder: (client: PoolClient, id: number) => Promise<void> };
  const [, , code = ""] = blocksOf("migrating-to-dlock.md", heading);
  const { lockOrder } = await importCode<Guide>(code, { locks: instances[3]!.locks });
  const tryOldLock = async () => (await pool.query("SELECT pg_try_advisory_xact_lock(7, 43) AS free")).rows[0].free;
  const client = await pool.connect();
  onTestFinished(() => client.release());
  await client.query("BEGIN");
  await lockOrder(client, 43);
  expect(await tryOldLock()).toBe(false);
  await client.query("COMMIT");
  expect(await tryOldLock()).toBe(true);
});

test.runIf(isSelected("postgres"))("two rollouts replace a row lock, with one holder at every step", async () => {
  const { pool, url } = await openPostgres();
  await pool.query("CREATE TABLE order_locks (id int PRIMARY KEY)");
  async function withOldLock(id: number, task: Work): Promise<void> {
    const insert = () => pool.query("INSERT INTO order_locks VALUES ($1) ON CONFLICT DO NOTHING", [id]);
    while ((await insert()).rowCount === 0) await sleep(5);
    await task();
    await pool.query("DELETE FROM order_locks WHERE id = $1", [id]);
  }
  const steps = blocksOf("migrating-to-dlock.md", "From any lock").map((code) => code.replace(/^declare .*/, ""));
  expect(steps).toHaveLength(2);

  const instances: Instance[] = [1, 2, 3].map(() => ({ withOrder: withOldLock }));
  for (const code of steps.flatMap((step) => [step, step, step])) {
    const locks = await createLocks(url);
    onTestFinished(() => locks.close());
    instances.push(await startInstance(code, { locks, withOldLock }));
    await expectExclusion(...instances.slice(-3));
  }
});
