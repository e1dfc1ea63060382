import assert from "node:assert/strict";
import type { FencingToken } from "@dlock/core";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { assertTokenIncreased } from "../../context/assertions.js";
import { now, sleep } from "../../time/clock.js";

/** Tests of fencing tokens. */
export const tokens: readonly ConformanceTest[] = [
  {
    id: "tokens/release",
    title: "tokens are positive bigints that strictly increase from one holder to the next, across processes",
    async run(context) {
      const peers = [await context.peer(), await context.peer()];
      const key = context.key();
      let last: FencingToken = 0n;
      for (let round = 0; round < 20; round++) {
        for (const peer of peers) {
          const claim = context.claim(peer, { key });
          const { token } = await context.acquireWithin(claim);
          assertTokenIncreased(token, last);
          last = token;
          await claim.release();
        }
      }
    },
  },
  {
    id: "tokens/expiry",
    title: "the token of an expired hold is not reused",
    needsExpiry: true,
    async run(context) {
      const key = context.key();
      const [expiring, other] = [await context.expiringPeer(), await context.peer()];
      const dead = context.claim(expiring, { key, ttl: context.ttl });
      const { token } = await context.acquireWithin(dead);
      context.simulateCrash(expiring);
      const next = context.claim(other, { key });
      assertTokenIncreased(
        (await context.acquireWithin(next, context.lifetimeMs(dead) + context.slackMs)).token,
        token,
      );
    },
  },
  {
    id: "tokens/same-hold",
    title: "calling tryAcquire on a claim that holds the lock returns the same token",
    async run(context) {
      const claim = context.claim(await context.peer(), { key: context.key() });
      const { token } = await context.acquireWithin(claim);
      await sleep(5);
      assert.equal(await context.tryAcquire(claim), token);
      if (claim.renew) assert.equal(await claim.renew(context.longTtlMs), true);
      assert.equal(await context.tryAcquire(claim), token);
    },
  },
  {
    id: "tokens/force-release",
    title: "a forced release frees the lock and reports whether it was held, and the next token is larger",
    offer: "forceRelease",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      assert.equal(await remote.provider.forceRelease?.(key), false);
      const claim = context.claim(local, { key });
      const { token } = await context.acquireWithin(claim);
      assert.equal(await remote.provider.forceRelease?.(key), true);
      if (claim.renew) {
        assert.equal(await claim.renew(context.longTtlMs), false, "a hold that was ended by force was renewed");
      }
      assertTokenIncreased(await context.assertFree(remote, key), token);
    },
  },
  {
    id: "tokens/lost-reply",
    title: "a claim whose first reply was lost learns from its next attempt that it holds the lock",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const key = context.key();
      // Open the connection first, so that the lost reply is not part of the handshake.
      const earlier = await context.assertFree(peer, key);
      const claim = context.claim(peer, { key });
      peer.link.dropReplies();
      // The replies must resume before a session times out, and its timeout does not grow with the pace.
      const unanswered = claim.tryAcquire(now() + Math.min(context.slackMs, context.ttl / 2));
      await assert.rejects(
        context.within(3 * context.slackMs, unanswered, "a tryAcquire whose reply is lost"),
        isNoAssertion,
      );
      peer.link.heal();
      // A hold that is tied to the broken connection ends with it, and the server may need a moment to notice.
      const isOver = context.harness.guarantees.alive === "connection";
      const token = isOver ? (await context.acquireWithin(claim)).token : await context.tryAcquire(claim);
      assert.notEqual(token, undefined, "tryAcquire refused a claim that holds the lock");
      assertTokenIncreased(token ?? 0n, earlier);
      await context.assertTaken(other, key);
      await claim.release();
      assertTokenIncreased(await context.assertFree(other, key), token ?? 0n);
    },
  },
  {
    id: "tokens/raise",
    title: "after raise, every token exceeds the floor, even beyond 2^53, and a released hold cannot raise it",
    offer: "raise",
    // A backend with one counter for many keys may raise the tokens of all those keys.
    runsAlone: true,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const floor = 2n ** 53n + 1n;
      const claim = context.claim(local, { key });
      const { token } = await context.acquireWithin(claim);
      assert.equal(await claim.raise?.(floor), true);
      assert.equal(await context.tryAcquire(claim), token, "the raise changed the token of the hold");
      await claim.release();
      let last = floor;
      for (const peer of [remote, local, remote, local]) {
        const next = await context.assertFree(peer, key);
        assertTokenIncreased(next, last);
        last = next;
      }
      assert.equal(await claim.raise?.(floor * 2n), false);
      const later = await context.assertFree(remote, key);
      assert.ok(later < floor * 2n, "a hold that ended raised the floor");
    },
  },
];

function isNoAssertion(error: unknown): boolean {
  return !(error instanceof assert.AssertionError);
}
