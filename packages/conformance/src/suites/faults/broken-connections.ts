import assert from "node:assert/strict";
import { assertReleases, hasCode } from "../../context/assertions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { untilContended } from "../../context/observations.js";
import { sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";
import { Stopwatch } from "../../time/stopwatch.js";
import { assertInTime } from "../../time/timing-error.js";

/** Tests of connections that break or freeze while a client is idle, waits for a lock or holds it. */
export const brokenConnections: readonly ConformanceTest[] = [
  {
    id: "faults/ridden-out",
    title: "a waiter survives a broken connection and gets the lock after reconnecting",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const [waiter, holder] = [await context.locks(peer), await context.locks(other)];
      const key = context.key();
      const lock = await holder.acquire(key);
      const waits = untilContended(waiter, lock);
      const next = handledLater(waiter.acquire(key));
      await context.within(2_000 + context.slackMs, waits, "waiting");
      peer.link.cut();
      await sleep(context.slackMs / 2);
      peer.link.heal();
      // Give the waiter time to reconnect.
      await sleep(context.slackMs);
      await lock.release();
      const served = await context.wokenWithin(2_000 + context.ttl + context.slackMs, next, "the waiter");
      await assertReleases(served);
    },
  },
  {
    id: "faults/broken-wait",
    title: "a wait that times out while the connection is broken reports a backend error, not contention",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const waiter = await context.locks(peer);
      const key = context.key();
      const holder = context.claim(other, { key });
      await context.acquireWithin(holder);
      // Core compares a silence with the latency that it has seen. If the only reply so far had included connecting,
      // the silence of a driver that waits for its server could pass for an ordinary round trip.
      await waiter.withLock(context.key(), () => {});
      const waits = untilContended(waiter, { key });
      const next = handledLater(waiter.acquire(key, { waitTimeout: 4 * context.slackMs }));
      await context.within(2_000 + context.slackMs, waits, "waiting");
      peer.link.cut();
      await assert.rejects(context.within(5 * context.slackMs, next, "the waiter"), hasCode("LOCK_BACKEND"));
      peer.link.heal();
      await holder.release();
      await context.assertFree(other, key, 2_000 + context.ttl + context.slackMs);
    },
  },
  {
    id: "faults/missed-turn",
    title: "a waiter whose turn comes while it is disconnected gets the lock after reconnecting",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const [waiter, holder] = [await context.locks(peer), await context.locks(other)];
      const key = context.key();
      const lock = await holder.acquire(key);
      const waits = untilContended(waiter, lock);
      const next = handledLater(waiter.acquire(key, { ttl: context.ttl }));
      await context.within(2_000 + context.slackMs, waits, "waiting");
      peer.link.cut();
      await lock.release();
      await sleep(context.slackMs / 2);
      peer.link.heal();
      await context.wokenWithin(2_000 + 2 * context.ttl + context.slackMs, next, "the waiter");
    },
  },
  {
    id: "faults/dropped-idle",
    title: "a call succeeds soon after its idle connections were silently dropped",
    needs: ["openLinked", "timing.idle"],
    async run(context) {
      const peer = await context.linkedPeer();
      assert.ok(peer.link.forgetConnections !== undefined, "timing.idle needs a link with forgetConnections");
      const locks = await context.locks(peer);
      const useLock = async (): Promise<void> => {
        const lock = await locks.acquire(context.key());
        assert.equal(await lock.release(), true, "the release was not confirmed");
      };
      // Concurrent calls fill a pool, so that replacing one dead connection per timeout takes too long.
      await Promise.all(Array.from({ length: 5 }, useLock));
      // A provider may still be opening or resetting connections, and those are not idle.
      await sleep(context.slackMs);
      peer.link.forgetConnections();
      await sleep(context.harness.timing?.idle ?? 0);
      await context.within(5_000 + context.slackMs, useLock(), "the first call after the connections were dropped");
    },
  },
  {
    id: "faults/lost-release",
    title: "a release whose reply is lost frees the lock and does not hang",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const locks = await context.locks(peer);
      const key = context.key();
      const lock = await locks.acquire(key, { ttl: context.ttl });
      peer.link.dropReplies();
      const released = lock.release();
      await context.assertFree(other, key, lock.ttl + context.slackMs);
      await context.within(lock.ttl + context.slackMs, released, "release");
    },
  },
  {
    id: "faults/prompt-result",
    title: "withLock returns within a second of the task if the backend stops responding before the release",
    needs: ["openLinked"],
    async run(context) {
      const peer = await context.linkedPeer();
      const locks = await context.locks(peer);
      let second = Promise.resolve(new Stopwatch());
      await locks.withLock(context.key(), { ttl: context.longTtlMs }, () => {
        peer.link.freeze();
        // Start the stopwatch from a timer, because concurrent tests delay all timers of this event loop, including
        // core's.
        second = sleep(1_000).then(() => new Stopwatch());
      });
      assertInTime((await (await second).elapsed()) <= context.slackMs, "the result waited for the release");
    },
  },
  {
    id: "faults/dead-head",
    title: "a dead waiter at the head of the queue blocks later waiters only for a bounded time",
    needs: ["openLinked"],
    async run(context) {
      const [dying, other] = [await context.linkedPeer(), await context.peer()];
      const key = context.key();
      const holder = context.claim(other, { key });
      await context.acquireWithin(holder);
      const dead = context.claim(dying, { key, ttl: context.ttl });
      assert.equal(await context.tryAcquire(dead), undefined);
      const next = await context.locks(other);
      const waiting = handledLater(next.acquire(key, { ttl: context.ttl }));
      dying.link.freeze();
      await holder.release();
      const bound = Math.max(context.deadWaiterMs, context.lifetimeMs(dead));
      const lock = await context.within(bound + context.slackMs, waiting, "the waiter behind a dead one");
      await assertReleases(lock);
    },
  },
];
