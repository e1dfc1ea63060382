import assert from "node:assert/strict";
import { assertForcesRelease, assertReleases, hasCode } from "../../context/assertions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { abortTime, assertLossReportedFirst, EventLoopMonitor } from "../../context/observations.js";
import { now, sleep, blockEventLoop } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";

/** Tests that a holder is notified when it loses its lock. */
export const loss: readonly ConformanceTest[] = [
  {
    id: "loss/told-first",
    title: "a holder with a frozen link is notified within its ttl, before another client gets the lock",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const [holder, waiter] = [await context.locks(peer), await context.locks(other)];
      const key = context.key();
      const lock = await holder.acquire(key, { ttl: context.ttl });
      const notified = abortTime(lock.signal);
      const eventLoop = new EventLoopMonitor(context);
      const next = handledLater(waiter.acquire(key).then((acquired) => ({ acquired, at: now() })));
      peer.link.freeze();
      const notifiedAt = await context.within(
        lock.ttl + context.slackMs,
        notified,
        "the signal of a holder that is cut off",
      );
      assert.throws(() => lock.throwIfLost(), isLost);
      const { acquired, at } = await context.within(
        lock.ttl + context.deadWaiterMs + context.slackMs,
        next,
        "the next holder",
      );
      assertLossReportedFirst(notifiedAt, at, eventLoop);
      peer.link.heal();
      assert.equal(
        await context.within(lock.ttl + context.slackMs, lock.release(), "the release of a lost hold"),
        false,
      );
      acquired.throwIfLost();
      await context.assertTaken(other, key);
    },
  },
  {
    id: "loss/stalled-loop",
    title: "after the event loop stalls for longer than the ttl, the first throwIfLost throws",
    runsAlone: true,
    async run(context) {
      const locks = await context.locks(await context.peer());
      const lock = await locks.acquire(context.key(), { ttl: context.ttl });
      blockEventLoop(lock.ttl + 5);
      assert.throws(() => lock.throwIfLost(), isLost);
      assert.equal(lock.signal.aborted, true);
      assert.equal(await lock.release(), false);
    },
  },
  {
    id: "loss/slow-answer",
    title: "a hold's ttl counts from before the request was sent, not from the reply",
    needs: ["openLinked"],
    async run(context) {
      const peer = await context.linkedPeer();
      const locks = await context.locks(peer);
      const key = context.key();
      const warm = await locks.acquire(key, { ttl: context.ttl });
      await warm.release();
      // Leave time for several round trips within the ttl, because combined backends need them.
      peer.link.delay(warm.ttl * 0.15);
      const lock = await locks.acquire(key, { ttl: context.ttl });
      assert.throws(
        () => lock.throwIfLost(warm.ttl * 0.8),
        isLost,
        "the network latency was not deducted from the ttl",
      );
    },
  },
  {
    id: "loss/cut",
    title: "when the connection breaks, the holder keeps the lock or is notified before another client gets it",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const [holder, waiter] = [await context.locks(peer), await context.locks(other)];
      const key = context.key();
      const lock = await holder.acquire(key, { ttl: context.ttl });
      const notified = abortTime(lock.signal);
      const eventLoop = new EventLoopMonitor(context);
      const next = handledLater(waiter.acquire(key).then(() => now()));
      peer.link.cut();
      const notifiedAt = await context.within(
        lock.ttl + context.slackMs,
        notified,
        "the signal of a holder that is cut off",
      );
      const nextAt = await context.within(lock.ttl + context.deadWaiterMs + context.slackMs, next, "the next holder");
      assertLossReportedFirst(notifiedAt, nextAt, eventLoop);
    },
  },
  {
    id: "loss/forced",
    title: "a holder is notified when its lock is released by force",
    offer: "forceRelease",
    async run(context) {
      const [peer, other] = [await context.peer(), await context.peer()];
      const locks = await context.locks(peer);
      const key = context.key();
      // Connect first, because that work could delay the holder's renewal until there is no hold left to end.
      await context.assertFree(other, context.key());
      const lock = await locks.acquire(key, { ttl: context.renewedTtlMs });
      const notified = abortTime(lock.signal);
      await assertForcesRelease(other, lock);
      await context.within(
        lock.ttl + context.slackMs,
        notified,
        "the signal of a holder whose lock was released by force",
      );
      assert.equal(await lock.release(), false);
    },
  },
  {
    id: "loss/own-end",
    title: "without renewal, a hold expires at its ttl, the holder is notified, and the lock is free soon after",
    async run(context) {
      const [peer, other] = [await context.peer(), await context.peer()];
      const locks = await context.locks(peer);
      const key = context.key();
      const sentAt = now();
      const lock = await locks.acquire(key, { ttl: context.ttl, autoRenew: false });
      const notifiedAt = await context.within(context.ttl + context.slackMs, abortTime(lock.signal), "the signal");
      assert.ok(notifiedAt - sentAt >= context.ttl * 0.9, "the holder was notified long before the ttl expired");
      await context.assertFree(other, key, lock.ttl + context.slackMs);
      assert.equal(await lock.release(), false);
    },
  },
  {
    id: "loss/result-kept",
    title: "if a task returns after its hold was lost, withLock rejects with a LockLostError that has the result",
    async run(context) {
      const locks = await context.locks(await context.peer());
      const outlasting = locks.withLock(context.key(), { ttl: context.ttl, autoRenew: false }, async (lock) => {
        await context.until(() => lock.signal.aborted, context.ttl + context.slackMs, "the signal");
        return 42;
      });
      await assert.rejects(outlasting, (error: Error) => isLost(error) && "result" in error && error.result === 42);
      const failing = locks.withLock(context.key(), { ttl: context.ttl, autoRenew: false }, async (lock) => {
        await context.until(() => lock.signal.aborted, context.ttl + context.slackMs, "the signal");
        throw new RangeError("the task's own");
      });
      await assert.rejects(failing, RangeError);
    },
  },
  {
    id: "loss/orderly",
    title: "a normal release is not reported as a loss, even if the provider closes afterwards",
    async run(context) {
      const peer = await context.peer();
      const lost: unknown[] = [];
      const locks = await context.locks(peer, { on: { lost: (event) => lost.push(event) } });
      const lock = await locks.acquire(context.key(), { ttl: context.ttl });
      await assertReleases(lock);
      await locks.withLock(context.key(), { ttl: context.ttl }, async () => {});
      await locks.close();
      await peer.close();
      await sleep(context.ttl);
      assert.equal(lock.signal.aborted, false);
      assert.deepEqual(lost, []);
    },
  },
];

const isLost = hasCode("LOCK_LOST");
