import assert from "node:assert/strict";
import { hasCode } from "../../context/assertions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { now, sleep } from "../../time/clock.js";

/** Tests of requests that get no reply in time. */
export const unansweredCalls: readonly ConformanceTest[] = [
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
      const timeout = context.slackMs / 2;
      const outcome = claim.tryAcquire(now() + timeout).then(
        (token) => assert.fail(`tryAcquire resolved with ${String(token)} without a reply from the server`),
        () => {},
      );
      await context.within(timeout + context.slackMs, outcome, "a tryAcquire that gets no reply");
      await sleep(20);
      peer.link.heal();
      for (const end = now() + context.slackMs; now() < end; await sleep(10)) await context.assertFree(other, key);
    },
  },
  {
    id: "faults/late-call",
    title: "a call that times out on an unresponsive backend leaves nothing behind when the backend recovers",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const locks = await context.locks(peer);
      const key = context.key();
      // Connect first, so that connecting does not count as latency.
      await context.assertFree(peer, key);
      const warmUpAt = now();
      await locks.withLock(key, async () => {});
      // Core blames the backend only after four times its recent latency, which is long on a busy machine.
      const waitTimeout = context.slackMs + 4 * Math.ceil(now() - warmUpAt);
      peer.link.freeze();
      const call = locks.acquire(key, { waitTimeout, backendTimeout: 2 * context.slackMs });
      await assert.rejects(
        context.within(waitTimeout + context.slackMs, call, "the timeout of a call to an unresponsive backend"),
        hasCode("LOCK_BACKEND"),
      );
      peer.link.heal();
      await context.assertFree(other, key, 1_000 + 3 * context.slackMs);
      await sleep(context.slackMs);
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
      peer.link.delay(Math.min(context.slackMs / 4, 200));
      const claim = context.claim(peer, { key });
      const attempt = claim.tryAcquire(now() + 5_000).catch(() => undefined);
      await sleep(10);
      // The release may wait for the attempt, whose deadline is five seconds away.
      await context.within(10_000, claim.release(), "release");
      await context.within(10_000, attempt, "tryAcquire");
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
      await context.within(150 + context.slackMs, calls, "calls to an unresponsive backend");
      peer.link.heal();
      const again = await context.within(
        2_000 + context.slackMs,
        locks.acquire(key),
        "acquire, after the backend recovered",
      );
      assert.equal(await again.release(), true);
    },
  },
];
