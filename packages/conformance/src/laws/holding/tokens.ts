import assert from "node:assert/strict";
import type { FencingToken } from "@dlock/core";
import type { Law } from "../../context/law.js";
import { assertGrew } from "../../context/tokens.js";
import { sleep } from "../../time/clock.js";
import { settledWithin } from "../../time/deadlines.js";

/** Laws about fencing tokens. */
export const tokens: readonly Law[] = [
  {
    id: "tokens/release",
    title: "tokens are positive bigints and grow strictly from each holder to the next, whichever process it is in",
    async run(context) {
      const peers = [await context.peer(), await context.peer()];
      const key = context.key();
      let last: FencingToken = 0n;
      for (let round = 0; round < 20; round++) {
        for (const peer of peers) {
          const claim = context.claim(peer, { key });
          const { token } = await context.acquireWithin(claim);
          assertGrew(token, last);
          last = token;
          await claim.release();
        }
      }
    },
  },
  {
    id: "tokens/expiry",
    title: "the token of a hold that nobody gave up is not given again",
    needsExpiry: true,
    async run(context) {
      const key = context.key();
      const [expiring, other] = [await context.expiringPeer(), await context.peer()];
      const dead = context.claim(expiring, { key, ttl: context.ttl });
      const { token } = await context.acquireWithin(dead);
      context.goSilent(expiring);
      const next = context.claim(other, { key });
      assertGrew((await context.acquireWithin(next, context.lifetime(dead) + context.slack)).token, token);
    },
  },
  {
    id: "tokens/same-hold",
    title: "asking again for what is held gives the same token",
    async run(context) {
      const claim = context.claim(await context.peer(), { key: context.key() });
      const { token } = await context.acquireWithin(claim);
      await sleep(5);
      assert.equal(await context.tryAcquire(claim), token);
      if (claim.renew) assert.equal(await claim.renew(context.longTtl), true);
      assert.equal(await context.tryAcquire(claim), token);
    },
  },
  {
    id: "tokens/force-release",
    title: "a forced release frees the lock, says whether there was a hold, and the next token is larger",
    offer: "forceRelease",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      assert.equal(await there.provider.forceRelease?.(key), false);
      const claim = context.claim(here, { key });
      const { token } = await context.acquireWithin(claim);
      assert.equal(await there.provider.forceRelease?.(key), true);
      if (claim.renew) {
        assert.equal(await claim.renew(context.longTtl), false, "a hold that was ended by force was renewed");
      }
      assertGrew(await context.assertFree(there, key), token);
    },
  },
  {
    id: "tokens/lost-reply",
    title: "a claim whose first answer was lost learns from the next one that it holds",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const key = context.key();
      // This opens the connection: the answer that is lost must not be the greeting of the server.
      const earlier = await context.assertFree(peer, key);
      const claim = context.claim(peer, { key });
      peer.link.dropReplies();
      const unheard = claim.tryAcquire(performance.now() + context.slack);
      await assert.rejects(
        settledWithin(3 * context.slack, unheard, "a tryAcquire whose answer is lost"),
        isNoAssertion,
      );
      peer.link.heal();
      // A hold that lives by the broken connection ends with it, and the server may need a moment to notice that.
      const isOver = context.harness.guarantees.alive === "connection";
      const token = isOver ? (await context.acquireWithin(claim)).token : await context.tryAcquire(claim);
      assert.notEqual(token, undefined, "the claim holds and was told that it does not");
      assertGrew(token ?? 0n, earlier);
      await context.assertTaken(other, key);
      await claim.release();
      assertGrew(await context.assertFree(other, key), token ?? 0n);
    },
  },
  {
    id: "tokens/raise",
    title: "every token after a raise exceeds its floor, also beyond 2^53, and a hold that ended raises nothing",
    offer: "raise",
    // A backend with one counter for many keys may raise the tokens of all of them.
    runsAlone: true,
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      const floor = 2n ** 53n + 1n;
      const claim = context.claim(here, { key });
      const { token } = await context.acquireWithin(claim);
      assert.equal(await claim.raise?.(floor), true);
      assert.equal(await context.tryAcquire(claim), token, "the raise changed the token of the hold");
      await claim.release();
      let last = floor;
      for (const peer of [there, here, there, here]) {
        const next = await context.assertFree(peer, key);
        assertGrew(next, last);
        last = next;
      }
      assert.equal(await claim.raise?.(floor * 2n), false);
      const later = await context.assertFree(there, key);
      assert.ok(later < floor * 2n, "a hold that ended raised the floor");
    },
  },
];

function isNoAssertion(error: unknown): boolean {
  return !(error instanceof assert.AssertionError);
}
