import assert from "node:assert/strict";
import { hasCode } from "../../context/error-codes.js";
import type { Law } from "../../context/law.js";
import { now, sleep } from "../../time/clock.js";
import { settledWithin } from "../../time/deadlines.js";
import { Stopwatch } from "../../time/stopwatch.js";

/** Tests of requests that get no reply in time. */
export const unansweredCalls: readonly Law[] = [
  {
    id: "faults/late-attempt",
    title: "an attempt without a reply rejects by its deadline and has no effect afterwards",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const key = context.key();
      await context.assertFree(peer, key);
      const claim = context.claim(peer, { key });
      peer.link.freeze();
      const timeout = context.slack / 2;
      const outcome = claim.tryAcquire(now() + timeout).then(
        (token) => assert.fail(`tryAcquire resolved with ${String(token)} without a reply from the server`),
        () => {},
      );
      await settledWithin(timeout + context.slack, outcome, "a tryAcquire that gets no reply");
      await sleep(20);
      peer.link.heal();
      for (const end = now() + context.slack; now() < end; await sleep(10)) await context.assertFree(other, key);
    },
  },
  {
    id: "faults/late-call",
    title: "a call that times out on an unresponsive backend leaves nothing behind when the backend recovers",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const locks = await context.locks(peer, { backendTimeout: 2 * context.slack });
      const key = context.key();
      // Connect first, because on a busy machine connecting may take longer than this `backendTimeout`.
      await context.assertFree(peer, key);
      await locks.withLock(key, async () => {});
      peer.link.freeze();
      const watch = new Stopwatch();
      const waitTimeout = context.slack;
      await assert.rejects(locks.acquire(key, { waitTimeout }), hasCode("LOCK_BACKEND"));
      assert.ok(
        (await watch.elapsed()) <= waitTimeout + context.slack,
        "waitTimeout was exceeded while the backend was unresponsive",
      );
      peer.link.heal();
      await context.assertFree(other, key, 1_000 + 3 * context.slack);
      await sleep(context.slack);
      await context.assertFree(other, key);
    },
  },
  {
    id: "faults/slow-attempt",
    title: "a release does not overtake an attempt in flight, so the lock is free once both have arrived",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const key = context.key();
      await context.assertFree(peer, key);
      // Cap the delay, because the provider's own timeouts do not scale with the pace.
      peer.link.delay(Math.min(context.slack / 4, 200));
      const claim = context.claim(peer, { key });
      const attempt = claim.tryAcquire(now() + 5_000).catch(() => undefined);
      await sleep(10);
      // The release may wait for the attempt, whose deadline is five seconds away.
      await settledWithin(10_000, claim.release(), "release");
      await settledWithin(10_000, attempt, "tryAcquire");
      await context.assertFree(other, key);
    },
  },
  {
    id: "faults/silent-backend",
    title: "every call to an unresponsive backend rejects with LockBackendError after backendTimeout",
    needs: ["openLinked"],
    async run(context) {
      const peer = await context.linkedPeer();
      const locks = await context.locks(peer);
      const [key, options] = [context.key(), { backendTimeout: 150 }];
      await locks.withLock(key, async () => {});
      peer.link.freeze();
      const calls = Promise.all([
        assert.rejects(locks.acquire(key, options), hasCode("LOCK_BACKEND")),
        assert.rejects(locks.tryAcquire(context.key(), options), hasCode("LOCK_BACKEND")),
        assert.rejects(locks.acquire(context.key(), { ...options, waitTimeout: 0 }), hasCode("LOCK_BACKEND")),
      ]);
      await settledWithin(150 + context.slack, calls, "calls to an unresponsive backend");
      peer.link.heal();
      const again = await settledWithin(
        2_000 + context.slack,
        locks.acquire(key),
        "acquire, after the backend recovered",
      );
      assert.equal(await again.release(), true);
    },
  },
];
