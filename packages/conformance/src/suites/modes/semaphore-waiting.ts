import assert from "node:assert/strict";
import type { Claim } from "@dlock/core/adapter";
import { countCalls } from "../../context/call-counter.js";
import { withPolling, withoutSemaphore, withoutOrder } from "../../context/exemptions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { acquireInTurn } from "../../context/waiting-claims.js";
import { sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";
import { assertReleases } from "../../context/assertions.js";

const limit = 3;

/** Tests of waiting for a semaphore, and of critical sections under one. */
export const semaphoreWaiting: readonly ConformanceTest[] = [
  {
    id: "semaphore/order",
    title: "waiters get permits in arrival order, and newcomers cannot overtake them",
    exempt: (guarantees) => withoutSemaphore(guarantees) ?? withoutOrder(guarantees),
    async run(context) {
      const peers = [await context.peer(), await context.peer()] as const;
      const key = context.key();
      const running = [0, 1].map((peer) => context.claim(peers[peer as 0 | 1], { key, limit: 2 }));
      for (const holder of running) await context.acquireWithin(holder);
      const queue: Claim[] = [];
      for (let index = 0; index < 4; index++) {
        const claim = context.claim(peers[index % 2 === 0 ? 0 : 1], { key, limit: 2 });
        assert.equal(await context.tryAcquire(claim), undefined);
        queue.push(claim);
      }
      for (const [index, claim] of queue.entries()) {
        await running.shift()?.release();
        const newcomer = context.claim(peers[0], { key, limit: 2, join: false });
        for (const behind of [newcomer, ...queue.slice(index + 1).toReversed()]) {
          await context.assertStaysBehind(behind, "a waiter overtook an earlier waiter");
        }
        await context.acquireWithin(claim);
        running.push(claim);
      }
    },
  },
  {
    id: "semaphore/wakes",
    title: "releasing two permits wakes two waiters, whenever the releases happen",
    exempt: withoutSemaphore,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      for (let round = 0; round < 15; round++) {
        const key = context.key();
        const holders = [local, remote, local].map((peer) => context.claim(peer, { key, limit }));
        for (const holder of holders) await context.acquireWithin(holder);
        const waiters = [remote, local].map((peer) => context.claim(peer, { key, limit }));
        const leavers = round % 2 === 0 ? holders.slice(1) : holders.slice(0, 2);
        const serving = handledLater(Promise.all(waiters.map((waiter) => acquireInTurn(context, waiter))));
        // In some rounds, make sure that the claims are already waiting when the permits are released.
        if (round % 5 === 0) await sleep(20);
        const gone = leavers.map((holder) =>
          handledLater(sleep((round % 4) * Math.random()).then(() => holder.release())),
        );
        await Promise.all(gone);
        await context.wokenWithin(context.slackMs, serving, `two permits in round ${round}`);
        await Promise.all(waiters.map((waiter) => waiter.release()));
      }
    },
  },
  {
    id: "semaphore/push",
    title: "a semaphore waiter does not poll, and gets a permit soon after one is released",
    exempt: (guarantees) => withoutSemaphore(guarantees) ?? withPolling(guarantees),
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const counted = countCalls(remote.provider);
      const [holder, waiter] = [await context.locks(local), await context.locks(counted)];
      const key = context.key();
      const options = { limit: 2, ttl: context.renewedTtlMs };
      const locks = [await holder.acquire(key, options), await holder.acquire(key, options)] as const;
      const next = handledLater(waiter.acquire(key, options));
      await sleep(3 * locks[0].ttl);
      const attempts = counted.calls("tryAcquire");
      assert.ok(attempts <= 8, `${attempts} attempts while the holders renewed for three times their ttl`);
      await assertReleases(locks[0]);
      await context.wokenWithin(context.slackMs, next, "the waiter, after the release");
    },
  },
  {
    id: "semaphore/sections",
    title: "the concurrent critical sections of several processes reach the limit but never exceed it",
    exempt: withoutSemaphore,
    async run(context) {
      const peers = [await context.peer(), await context.peer(), await context.peer()];
      const key = context.key();
      const timeout = 15_000 + 20 * context.slackMs;
      let [inside, maxConcurrent] = [0, 0];
      const work = async (peer: (typeof peers)[number]): Promise<void> => {
        const locks = await context.locks(peer);
        const section = () =>
          locks.withLock(key, { limit }, async () => {
            inside += 1;
            maxConcurrent = Math.max(maxConcurrent, inside);
            assert.ok(inside <= limit, `${inside} critical sections are running, but the limit is ${limit}`);
            // The first holders stay until the limit is reached, which must happen because there are more callers than
            // permits.
            await context.until(() => maxConcurrent === limit, timeout, "reaching the limit");
            await sleep(2);
            inside -= 1;
          });
        for (let round = 0; round < 8; round++) await Promise.all([section(), section()]);
      };
      await context.within(timeout, Promise.all(peers.map(work)), "all sections");
    },
  },
];
