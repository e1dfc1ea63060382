import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { countCalls } from "../../context/call-counter.js";
import { withPolling } from "../../context/exemptions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { nextTurn } from "../../context/waiting-claims.js";
import { now, sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";
import { assertReleases } from "../../context/assertions.js";

/** Tests of `waitTurn`. */
export const wakeUps: readonly ConformanceTest[] = [
  {
    id: "wake-ups/came-before",
    title: "waitTurn returns even if the lock was released before it was called",
    offer: "waitTurn",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const holder = context.claim(local, { key });
      await context.acquireWithin(holder);
      const waiter = context.claim(remote, { key });
      assert.equal(await context.tryAcquire(waiter), undefined);
      await holder.release();
      await sleep(20);
      await context.wokenWithin(context.slackMs, nextTurn(context, waiter), "waitTurn, called after the turn came");
      await context.acquireWithin(waiter);
    },
  },
  {
    id: "wake-ups/none-lost",
    title: "a release at any moment around tryAcquire and waitTurn wakes the waiter",
    offer: "waitTurn",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      for (let round = 0; round < 60; round++) {
        const key = context.key();
        const holder = context.claim(local, { key });
        await context.acquireWithin(holder);
        const waiter = context.claim(remote, { key });
        const released = handledLater(sleep((round % 6) * Math.random()).then(() => holder.release()));
        while ((await context.tryAcquire(waiter)) === undefined) {
          const turn = nextTurn(context, waiter);
          await released;
          await context.wokenWithin(context.slackMs, turn, `waitTurn in round ${round}`);
        }
        await released;
        await waiter.release();
      }
    },
  },
  {
    id: "wake-ups/expiry",
    title: "waitTurn returns soon after a dead holder's hold expires",
    needsExpiry: true,
    offer: "waitTurn",
    async run(context) {
      const [expiring, other] = [await context.expiringPeer(), await context.peer()];
      const key = context.key();
      const dead = context.claim(expiring, { key, ttl: context.ttl });
      const { sentAt } = await context.acquireWithin(dead);
      context.simulateCrash(expiring);
      const end = sentAt + context.lifetimeMs(dead);
      const waiter = context.claim(other, { key });
      while ((await context.tryAcquire(waiter)) === undefined) {
        // A claim whose attempt was delayed by a busy CPU may also be woken late.
        const limitMs = Math.max(0, end - now()) + context.slackMs;
        await context.within(limitMs, nextTurn(context, waiter), "waitTurn, after the holder died");
      }
    },
  },
  {
    id: "wake-ups/abort",
    title: "waitTurn returns when its signal aborts or is already aborted, and removes its listener",
    offer: "waitTurn",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      await context.acquireWithin(context.claim(local, { key }));
      for (const delay of [undefined, 0, 5, 20]) {
        const waiter = context.claim(remote, { key });
        assert.equal(await context.tryAcquire(waiter), undefined);
        const controller = new AbortController();
        if (delay === undefined) controller.abort();
        else setTimeout(() => controller.abort(), delay);
        await context.within(
          context.slackMs + (delay ?? 0),
          Promise.resolve(waiter.waitTurn?.(controller.signal)),
          "waitTurn, aborted",
        );
        assert.equal(getEventListeners(controller.signal, "abort").length, 0, "a listener was left on the signal");
        await waiter.release();
      }
    },
  },
  {
    id: "wake-ups/push",
    title: "a waiter makes a bounded number of attempts instead of polling, and gets the lock soon after the release",
    exempt: withPolling,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const counted = countCalls(remote.provider);
      const [holder, waiter] = [await context.locks(local), await context.locks(counted)];
      const key = context.key();
      const lock = await holder.acquire(key, { ttl: context.renewedTtlMs });
      const next = handledLater(waiter.acquire(key));
      await sleep(3 * lock.ttl);
      const attempts = counted.calls("tryAcquire");
      assert.ok(attempts <= 8, `${attempts} attempts while the holder renewed for three times its ttl`);
      await assertReleases(lock);
      await context.wokenWithin(context.slackMs, next, "the waiter, after the release");
    },
  },
];
