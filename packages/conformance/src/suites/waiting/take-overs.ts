import assert from "node:assert/strict";
import type { FencingToken } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { type ConformanceTest, offers } from "../../context/conformance-test.js";
import type { TestContext } from "../../context/context.js";
import { acquireAfterExpiry, acquireInTurn } from "../../context/waiting-claims.js";
import type { Peer } from "../../harness/harness.js";
import { now, sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";
import { assumeHoldLasted, withShortTtl } from "../../time/short-holds.js";

/** A hold, and a new claim of the same peer that can take it over. */
interface Pair {
  readonly key: string;
  readonly holder: Claim;
  readonly token: FencingToken;
  readonly sentAt: number;
  readonly heir: Claim;
}

/** Tests of `Claim.takeOver`. */
export const takeOvers: readonly ConformanceTest[] = [
  {
    id: "take-over/moves",
    title: "a take-over moves a hold past the queue with a larger token, and the former holder cannot affect it",
    offer: "takeOver",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const pair = await pairOf(context, local);
      const { key, holder, heir } = pair;
      const waiter = context.claim(remote, { key });
      assert.equal(await context.tryAcquire(waiter), undefined);
      const token = await takeOver(pair);
      assert.ok(token !== undefined, "the take-over of a valid hold was refused");
      assert.ok(token > pair.token, "the heir's token is not larger than the holder's");
      assert.equal(await holder.renew?.(context.longTtlMs), false, "the former holder renewed the lock");
      await holder.release();
      assert.equal(holder.missingAtRelease, undefined, "a hold that was taken over was reported as missing");
      assert.equal(await context.tryAcquire(waiter), undefined, "the release of the former holder freed the lock");
      assert.equal(await heir.renew?.(context.longTtlMs), true, "the heir cannot renew the lock");
      await heir.release();
      await context.within(2_000 + context.slackMs, acquireInTurn(context, waiter), "the waiter");
      assert.ok(((await context.tryAcquire(waiter)) ?? 0n) > token, "the next token is not larger than the heir's");
    },
  },
  {
    id: "take-over/full-lease",
    title: "the lease of an heir lasts for a whole ttl, and then expires",
    offer: "takeOver",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const pair = await pairOf(context, local, context.ttl);
      await sleep(context.ttl / 3);
      const sentAt = now();
      const token = await withShortTtl(context.ttl, () => takeOver(pair));
      assumeHoldLasted(
        token !== undefined || now() < pair.sentAt + context.ttl,
        "the hold expired before its take-over",
      );
      assert.ok(token !== undefined, "the take-over of a valid hold was refused");
      const rival = context.claim(remote, { key: pair.key });
      await acquireAfterExpiry(context, rival, sentAt + context.ttl, context.ttl);
    },
  },
  {
    id: "take-over/expired",
    title: "a take-over of an expired hold is refused, whether the lock is free or a rival holds it",
    offer: "takeOver",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const pair = await pairOf(context, local, context.ttl);
      await sleep(context.ttl + context.slackMs);
      assert.equal(await takeOver(pair), undefined, "an expired hold was taken over");
      const rival = context.claim(remote, { key: pair.key });
      await context.acquireWithin(rival);
      const heir = context.claim(local, { key: pair.key, ttl: context.ttl });
      assert.equal(await takeOver({ ...pair, heir }), undefined, "a rival's hold was taken over");
      await Promise.all([heir.release(), pair.heir.release(), pair.holder.release()]);
      await context.assertTaken(remote, pair.key);
    },
  },
  {
    id: "take-over/lost",
    title: "after a refused take-over, the release still reports that the hold was lost to a rival",
    offer: ["takeOver", "forceRelease"],
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const pair = await pairOf(context, local);
      await remote.provider.forceRelease?.(pair.key);
      await context.acquireWithin(context.claim(remote, { key: pair.key }));
      assert.equal(await takeOver(pair), undefined, "a rival's hold was taken over");
      await pair.holder.release();
      if (offers(context.harness, "missingAtRelease")) assert.equal(pair.holder.missingAtRelease, "lost");
      await context.assertTaken(remote, pair.key);
    },
  },
  {
    id: "take-over/revoked",
    title: "a take-over of a revoked hold is refused, and the hold lasts until its release",
    offer: ["takeOver", "revoke"],
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const pair = await pairOf(context, local);
      await remote.provider.revoke?.(pair.key, pair.token);
      assert.equal(await takeOver(pair), undefined, "a revoked hold was taken over");
      await pair.heir.release();
      await context.assertTaken(remote, pair.key);
      await pair.holder.release();
      await context.assertFree(remote, pair.key);
    },
  },
  {
    id: "take-over/late-request",
    title: "a take-over that arrives after its deadline leaves the hold with its holder",
    offer: "takeOver",
    needs: ["openLinked"],
    async run(context) {
      const local = await context.linkedPeer();
      // The first take-over may need a reply before it takes effect, as when it prepares a statement.
      await takeOver(await pairOf(context, local));
      const pair = await pairOf(context, local);
      local.link.freeze();
      await assert.rejects(context.within(5_000, takeOver(pair, context.slackMs / 2), "the take-over"), {
        code: "LOCK_BACKEND",
      });
      await sleep(20);
      local.link.heal();
      await sleep(context.slackMs);
      const isHeld = await context.retryTransientErrors(async () => pair.holder.renew?.(context.longTtlMs));
      assert.equal(isHeld, true, "the late request moved the hold");
    },
  },
  {
    id: "take-over/lost-reply",
    title: "after a take-over without a reply, the release of both claims frees the lock",
    offer: "takeOver",
    needs: ["openLinked"],
    async run(context) {
      const [local, remote] = [await context.linkedPeer(), await context.peer()];
      await takeOver(await pairOf(context, local));
      const pair = await pairOf(context, local);
      local.link.dropReplies();
      const reply = handledLater(takeOver(pair, context.slackMs));
      await context.within(5_000, Promise.allSettled([reply]), "the take-over");
      local.link.cut();
      local.link.heal();
      for (const claim of [pair.holder, pair.heir]) await context.retryTransientErrors(() => claim.release());
      await context.assertFree(remote, pair.key);
    },
  },
];

async function pairOf(context: TestContext, peer: Peer, ttl: number = context.longTtlMs): Promise<Pair> {
  const key = context.key();
  const holder = context.claim(peer, { key, ttl });
  const { token, sentAt } = await context.acquireWithin(holder);
  return { key, holder, token, sentAt, heir: context.claim(peer, { key, ttl }) };
}

async function takeOver({ holder, heir }: Pair, timeoutMs = 5_000): Promise<FencingToken | undefined> {
  return heir.takeOver?.(holder, now() + timeoutMs);
}
