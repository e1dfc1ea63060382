import { createLocks, type Locks } from "@dlock/core";
import { acquireById, inspectById } from "@dlock/core/recipes";
import { fencedUpdate, StaleTokenError } from "@dlock/sql";
import { isSelected, startPostgres, startRedis, startZooKeeper } from "@dlock/testbed";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { blocksOf } from "./import-block.js";

const [clearTokens = ""] = blocksOf("fencing.md", "When a write is refused", "sql");
const key = "stock:42";

async function open(url: string): Promise<Locks> {
  const locks = await createLocks(url, { on: { warning() {} } });
  onTestFinished(() => locks.close());
  return locks;
}

async function openShop() {
  const postgres = await startPostgres();
  onTestFinished(() => postgres.stop());
  await postgres.query("CREATE TABLE product AS SELECT 42 AS id, NULL::bigint AS fence_token");
  const pool = new pg.Pool({ connectionString: postgres.url }).on("error", () => {});
  onTestFinished(() => pool.end());
  const write = (holder: { fencingToken: bigint }) =>
    fencedUpdate(pool, { table: "product", key: { id: 42 }, fence: "fence_token" }, holder, {});

  async function expectEveryHolderRefused(locks: Locks): Promise<void> {
    for (let count = 0; count < 3; count++) {
      await locks.withLock(key, async (lock) => {
        await expect(write(lock)).rejects.toThrow(StaleTokenError);
        expect(lock.signal.aborted).toBe(false);
      });
    }
  }

  /** The fence accepts new holders, and still refuses a former one. */
  async function expectWorkingFence(locks: Locks): Promise<void> {
    const former = await locks.withLock(key, (lock) => write(lock).then(() => lock));
    await locks.withLock(key, write);
    await expect(write(former)).rejects.toThrow(StaleTokenError);
  }
  return { postgres, write, expectEveryHolderRefused, expectWorkingFence };
}

describe.runIf(isSelected("postgres"))("the manual's steps for a fence that refuses every holder", () => {
  test.runIf(isSelected("zookeeper"))("work after a move to a ZooKeeper path that was used before", async () => {
    const { postgres, write, expectEveryHolderRefused, expectWorkingFence } = await openShop();
    const zookeeper = await startZooKeeper();
    onTestFinished(() => zookeeper.stop());
    const moved = await open(`${zookeeper.url}/app`);
    const trialToken = await moved.withLock("trial", ({ fencingToken }) => fencingToken);
    const old = await open(postgres.url);
    // The clock, which the old backend's tokens follow, runs away from ZooKeeper's tokens.
    await expect
      .poll(() => old.withLock(key, ({ fencingToken }) => fencingToken))
      .toBeGreaterThan(trialToken + 500_000n);
    await write(await acquireById(old, key, "checkout-7", { ttl: 600_000 }));
    await expectEveryHolderRefused(moved);

    await Promise.all([old.close(), moved.close()]);
    const operator = await open(postgres.url);
    expect(await inspectById(operator, key, "checkout-7")).toBeDefined();
    for await (const held of operator.list()) await operator.forceRelease(held.key, { any: true, grace: 0 });
    expect(await inspectById(operator, key, "checkout-7")).toBeUndefined();
    await postgres.query(clearTokens);

    await expectWorkingFence(await open(`${zookeeper.url}/app`));
  });

  describe.runIf(isSelected("redis"))("after a loss of data with tokens ahead of the clock", () => {
    async function loseData(skip: (note: string) => never) {
      const shop = await openShop();
      const redis = await startRedis({}, { clock: true });
      onTestFinished(() => redis.stop());
      const clock = redis.server.clock ?? skip("this server's clock cannot be moved");
      const locks = await open(redis.url);
      clock.move(3_600_000);
      const earlierHolder = await locks.withLock(key, (lock) => shop.write(lock).then(() => lock));
      await locks.close();
      clock.move(-3_600_000);
      await redis.server.restart({ keepData: false });
      const running = await open(redis.url);
      await shop.expectEveryHolderRefused(running);
      await running.close();
      return { ...shop, earlierHolder, start: () => open(redis.url) };
    }

    test("work", async ({ skip }) => {
      const { postgres, start, expectWorkingFence } = await loseData(skip);
      await postgres.query(clearTokens);
      await expectWorkingFence(await start());
    });

    test("are undone by a paused process or a queued job that still has its token", async ({ skip }) => {
      const { postgres, start, write, earlierHolder, expectEveryHolderRefused } = await loseData(skip);
      await postgres.query(clearTokens);
      await write(earlierHolder);
      await expectEveryHolderRefused(await start());
    });
  });
});
