import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks, type Locks } from "@dlock/core";
import { released } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { semaphoreBackends, urlOf } from "./semaphore-backends.js";

const old = released()?.("@dlock/core") as typeof import("@dlock/core") | undefined;

async function open(url: string, create = createLocks): Promise<Locks> {
  const locks = await create(url, { connect: true, waitTimeout: 60_000, backendTimeout: 60_000 });
  onTestFinished(() => locks.close());
  return locks;
}

describe.each(semaphoreBackends)("on %s", (backend) => {
  test("a task can take the earlier key of a set that waits for it", async () => {
    const url = await urlOf(backend);
    const [web, worker] = [await open(url), await open(url)];
    const [account, order] = [`account:${randomUUID()}`, `order:${randomUUID()}`];
    const job = await worker.acquire(order);
    const isWaiting = new Promise((resolve) => web.on("contended", resolve));
    const checkout = web.acquireAll([order, account]);
    await isWaiting;
    const token = await worker.withLock(account, ({ fencingToken }) => fencingToken);
    await job.release();
    await using set = await checkout;
    expect(set.locks[0]?.fencingToken).toBeGreaterThan(token);
  });

  test.runIf(old && (backend === "redis" || backend === "postgres"))(
    "sets that give way share their keys with those of the latest release",
    async () => {
      const url = await urlOf(backend);
      const [ours, theirs] = [await open(url), await open(url, old!.createLocks)];
      const keys = ["a", "b", "c", "d"].map((name) => `${randomUUID()}:${name}`).toSorted();
      const [inside, tokens] = [new Set<string>(), new Map<string, bigint>()];
      async function work(locks: Locks, first: number): Promise<void> {
        for (let round = 0; round < 10; round++) {
          await using set = await locks.acquireAll([keys[first]!, keys[round % 2 === 0 ? 3 : (first + 1) % 3]!]);
          for (const { key, fencingToken } of set.locks) {
            expect([inside.has(key), fencingToken > (tokens.get(key) ?? 0n)]).toEqual([false, true]);
            inside.add(key);
            tokens.set(key, fencingToken);
          }
          await sleep(5);
          for (const { key } of set.locks) inside.delete(key);
        }
      }
      const job = await theirs.acquire(keys[3]!);
      // No task can run while the job has the last key, so only giving way can cause this event.
      const gaveWay = new Promise((resolve) => ours.on("released", resolve));
      const isWaiting = new Promise((resolve) => ours.on("contended", resolve));
      const calls = [
        work(ours, 0),
        isWaiting.then(() => Promise.all([work(theirs, 0), work(theirs, 1), work(ours, 2)])),
      ];
      await gaveWay;
      await job.release();
      await Promise.all(calls);
    },
  );
});
