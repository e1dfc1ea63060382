import assert from "node:assert/strict";
import type { Locks } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { withoutOrder } from "../../context/exemptions.js";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { untilContended } from "../../context/observations.js";
import { handledLater } from "../../time/deadlines.js";

/** Tests of the order in which waiters get the lock. */
export const order: readonly ConformanceTest[] = [
  {
    id: "order/first-come",
    title: "waiting claims get the lock in arrival order",
    exempt: withoutOrder,
    async run(context) {
      const { holder, queue } = await joinQueue(context, 5);
      await holder.release();
      await serve(context, queue);
    },
  },
  {
    id: "order/no-barging",
    title: "a newcomer does not get a free lock while another claim is waiting for it",
    exempt: withoutOrder,
    async run(context) {
      const { key, holder, queue } = await joinQueue(context, 1);
      await holder.release();
      const peer = await context.peer();
      for (const join of [false, true]) {
        const newcomer = context.claim(peer, { key, join });
        await context.assertStaysBehind(newcomer, "a newcomer overtook the waiter");
        await newcomer.release();
      }
      await serve(context, queue);
    },
  },
  {
    id: "order/place-kept",
    title: "a waiter keeps its position in the queue when it retries",
    exempt: withoutOrder,
    async run(context) {
      const { holder, queue } = await joinQueue(context, 3);
      const [first] = queue;
      for (let round = 0; round < 3; round++) assert.equal(first && (await context.tryAcquire(first)), undefined);
      await holder.release();
      await serve(context, queue);
    },
  },
  {
    id: "order/leaver",
    title: "waiters that leave the front, middle or back of the queue are skipped",
    exempt: withoutOrder,
    async run(context) {
      const { holder, queue } = await joinQueue(context, 5);
      const leavers = [queue[0], queue[2], queue[4]];
      for (const leaver of leavers) await leaver?.release();
      await holder.release();
      await serve(
        context,
        queue.filter((claim) => !leavers.includes(claim)),
      );
    },
  },
  {
    id: "order/processes",
    title: "waiters in different processes get the lock in arrival order",
    exempt: withoutOrder,
    async run(context) {
      const key = context.key();
      const holder = await context.locks(await context.peer());
      const lock = await holder.acquire(key);
      const served: number[] = [];
      const waits: Promise<void>[] = [];
      for (let index = 0; index < 5; index++) {
        const locks = await context.locks(await context.peer());
        const joined = untilContended(locks, lock);
        const section = async (): Promise<void> => {
          served.push(index);
        };
        waits.push(handledLater(locks.withLock(key, section)));
        await context.within(2_000 + context.slackMs, joined, "joining the queue");
      }
      await lock.release();
      await context.within(2_000 + 10 * context.slackMs, Promise.all(waits), "all waiters");
      assert.deepEqual(served, [0, 1, 2, 3, 4]);
    },
  },
  {
    id: "order/short-waits",
    title: "recently queued waiters get the lock in arrival order, before the previous holder gets it again",
    needs: ["queued"],
    runsAlone: true,
    async run(context) {
      const key = context.key();
      const all: Locks[] = [];
      while (all.length < 4) all.push(await context.locks(await context.peer()));
      // Open all connections first, so that the waits are short.
      for (const locks of all) await locks.withLock(key, () => {});
      const [holder, ...waiters] = all as [Locks, ...Locks[]];
      const served: number[] = [];
      const wait = (locks: Locks) =>
        handledLater(
          locks.withLock(key, () => {
            served.push(all.indexOf(locks));
          }),
        );
      const lock = await holder.acquire(key);
      const waits: Promise<void>[] = [];
      for (const locks of waiters) {
        waits.push(wait(locks));
        const isQueued = async () => (await context.harness.queued?.(key)) === waits.length;
        await context.until(isQueued, 2_000 + context.slackMs, "joining the queue");
      }
      await lock.release();
      await context.within(2_000 + 10 * context.slackMs, Promise.all([...waits, wait(holder)]), "all waiters");
      assert.deepEqual(served, [1, 2, 3, 0]);
    },
  },
];

/** Creates a holder and a queue of waiting claims that alternate between two peers. */
async function joinQueue(
  context: TestContext,
  length: number,
): Promise<{ key: string; holder: Claim; queue: Claim[] }> {
  const peers = [await context.peer(), await context.peer()] as const;
  const key = context.key();
  const holder = context.claim(peers[0], { key });
  await context.acquireWithin(holder);
  const queue: Claim[] = [];
  for (let index = 0; index < length; index++) {
    const claim = context.claim(peers[index % 2 === 0 ? 1 : 0], { key });
    assert.equal(await context.tryAcquire(claim), undefined);
    queue.push(claim);
  }
  return { key, holder, queue };
}

/** Drains the queue, and asserts at each step that only the first claim can get the lock. */
async function serve(context: TestContext, queue: readonly Claim[]): Promise<void> {
  for (const [index, claim] of queue.entries()) {
    for (const behind of queue.slice(index + 1).toReversed()) {
      await context.assertStaysBehind(behind, "a waiter overtook an earlier waiter");
    }
    await context.acquireWithin(claim);
    await claim.release();
  }
}
