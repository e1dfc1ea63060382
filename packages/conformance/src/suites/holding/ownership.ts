import assert from "node:assert/strict";
import type { Claim } from "@dlock/core/adapter";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { abortTime } from "../../context/observations.js";
import type { Peer } from "../../harness/harness.js";
import { sleep } from "../../time/clock.js";
import { settledWithin } from "../../time/deadlines.js";
import { withShortTtl } from "../../time/short-holds.js";

/** Tests that only a hold's own claim can release or renew it. */
export const ownership: readonly ConformanceTest[] = [
  {
    id: "ownership/stale-release",
    title: "releasing an expired hold does not affect the next holder",
    needsExpiry: true,
    async run(context) {
      const { stale, successor, key, other, token } = await expireAndSucceed(context);
      await withShortTtl(context.ttl, () => stale.release());
      assert.equal(await context.tryAcquire(successor), token, "the successor lost its hold");
      await context.assertTaken(other, key);
    },
  },
  {
    id: "ownership/both-release",
    title: "when an expired holder and its successor both release, only the successor's release frees the lock",
    needsExpiry: true,
    async run(context) {
      const { stale, successor, key, other } = await expireAndSucceed(context);
      await withShortTtl(context.ttl, () => stale.release());
      await successor.release();
      await context.assertFree(other, key);
    },
  },
  {
    id: "ownership/stale-renew",
    title: "renewing an expired hold fails and does not affect the next holder",
    needsExpiry: true,
    async run(context) {
      const { stale, successor, key, other, token } = await expireAndSucceed(context);
      await assertGone(context, stale);
      assert.equal(await context.tryAcquire(successor), token, "the successor lost its hold");
      await successor.release();
      await context.assertFree(other, key);
    },
  },
  {
    id: "ownership/no-revival",
    title: "renewing an expired hold fails and does not revive it, even if the lock is free",
    needsExpiry: true,
    async run(context) {
      const key = context.key();
      const [peer, other] = [await context.expiringPeer(), await context.peer()];
      const claim = context.claim(peer, { key, ttl: context.ttl });
      await context.acquireWithin(claim);
      context.simulateCrash(peer);
      await sleep(context.lifetimeMs(claim) + context.slackMs);
      context.recover(peer);
      await assertGone(context, claim);
      await context.assertFree(other, key);
    },
  },
  {
    id: "ownership/released-renew",
    title: "a renewal after the release fails and does not revive the hold",
    async run(context) {
      const key = context.key();
      const peer = await context.peer();
      const claim = context.claim(peer, { key });
      await context.acquireWithin(claim);
      await claim.release();
      if (claim.renew) assert.notEqual(await renewed(claim, context.longTtlMs), true);
      await context.assertFree(peer, key);
    },
  },
  {
    id: "ownership/stranger",
    title: "releasing a claim that never held the lock does not affect the holder, in any process",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const holder = context.claim(local, { key });
      const { token } = await context.acquireWithin(holder);
      for (const peer of [local, remote]) {
        await context.claim(peer, { key }).release();
        const refused = context.claim(peer, { key });
        assert.equal(await context.tryAcquire(refused), undefined);
        await refused.release();
      }
      assert.equal(await context.tryAcquire(holder), token, "a claim that never held freed the lock");
      await context.assertTaken(remote, key);
    },
  },
  {
    id: "ownership/release-twice",
    title: "a second release does nothing, even if another claim holds the lock by then",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const first = context.claim(local, { key });
      await context.acquireWithin(first);
      await Promise.all([first.release(), first.release()]);
      const successor = context.claim(local, { key });
      const { token } = await context.acquireWithin(successor);
      await first.release();
      assert.equal(await context.tryAcquire(successor), token, "the successor lost its hold");
      await context.assertTaken(remote, key);
    },
  },
  {
    id: "ownership/release-in-flight",
    title: "a release during tryAcquire leaves nothing behind, whichever request reaches the backend first",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      for (let round = 0; round < 20; round++) {
        const claim = context.claim(local, { key, join: round < 10 });
        const attempt = claim.tryAcquire(performance.now() + 5_000).catch(() => undefined);
        if (round % 2 === 1) await sleep(Math.random() * 3);
        await claim.release();
        await context.within(5_000 + context.slackMs, attempt, "tryAcquire");
        await context.assertFree(remote, key);
      }
    },
  },
];

interface Succession {
  readonly stale: Claim;
  readonly successor: Claim;
  readonly token: bigint;
  readonly key: string;
  readonly other: Peer;
}

/** Lets one hold expire, and acquires the same lock with a second claim. */
async function expireAndSucceed(context: TestContext): Promise<Succession> {
  const key = context.key();
  const [peer, other] = [await context.expiringPeer(), await context.peer()];
  const stale = context.claim(peer, { key, ttl: context.ttl });
  await context.acquireWithin(stale);
  context.simulateCrash(peer);
  const successor = context.claim(other, { key });
  const { token } = await context.acquireWithin(successor, context.lifetimeMs(stale) + context.slackMs);
  context.recover(peer);
  return { stale, successor, token, key, other };
}

/**
 * Asserts that a claim detects its loss: at the next renewal for a lease, or through the `lost` signal for a session.
 */
async function assertGone(context: TestContext, claim: Claim): Promise<void> {
  if (claim.renew) {
    const isRenewed = await withShortTtl(context.ttl, () => renewed(claim, context.ttl));
    assert.equal(isRenewed, false, "a hold that ended was renewed");
  } else if (claim.lost) {
    await context.within(context.slackMs, abortTime(claim.lost), "the claim's `lost`");
  }
}

function renewed(claim: Claim, ttl: number): Promise<boolean> {
  return settledWithin(5_000, claim.renew?.(ttl) ?? Promise.resolve(false), "renew");
}
