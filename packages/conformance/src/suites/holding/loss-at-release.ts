import assert from "node:assert/strict";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import type { ConformanceTest } from "../../context/conformance-test.js";
import type { TestContext } from "../../context/context.js";
import type { Peer } from "../../harness/harness.js";

/** Tests of `Claim.missingAtRelease`. No provider may raise a false alarm, but only one that offers it must see a loss. */
export const lossAtRelease: readonly ConformanceTest[] = [
  {
    id: "release/healthy",
    title: "a release reports no loss of a healthy or downgraded hold, even if it is repeated",
    async run(context) {
      const peer = await context.peer();
      const [plain, doubled, downgraded] = [
        await hold(context, peer),
        await hold(context, peer),
        await hold(context, peer),
      ];
      await releaseHealthy(plain, "a healthy hold");
      await releaseHealthy(plain, "a hold that had been released");
      await Promise.all([doubled, doubled].map((claim) => releaseHealthy(claim, "a hold with two releases at once")));
      if (context.harness.guarantees.modes.includes("shared")) await downgraded.downgrade?.();
      await releaseHealthy(downgraded, "a downgraded hold");
    },
  },
  {
    id: "release/revoked",
    title: "a release reports no loss of a hold that was revoked but still exists",
    offer: ["inspect", "revoke"],
    async run(context) {
      const [peer, key] = [await context.peer(), context.key()];
      const claim = await hold(context, peer, { key, owner: "target" });
      await endTarget("revoke", peer, key);
      await releaseHealthy(claim, "a revoked hold");
    },
  },
  {
    id: "release/unanswered",
    title: "a release that is repeated after a lost reply reports no loss",
    needs: ["openLinked"],
    async run(context) {
      const [local, remote, key] = [await context.linkedPeer(), await context.peer(), context.key()];
      // The first release of a provider may need a reply before it takes effect, as when it prepares a statement.
      await (await hold(context, local)).release();
      const claim = await hold(context, local, { key });
      local.link.dropReplies();
      const first = claim.release().catch(() => {});
      // Other tests require these steps to succeed. Here, the only failure is a false alarm.
      await context.acquireWithin(context.claim(remote, { key, join: false })).catch(() => {});
      local.link.cut();
      local.link.heal();
      const repeated = context.retryTransientErrors(() => claim.release());
      // A release may fail or stay unanswered after the cut. It only must not report a loss.
      await context.within(5_000, Promise.allSettled([first, repeated]), "the releases").catch(() => {});
      assert.equal(claim.missingAtRelease, undefined, "a hold that its own release had ended was reported as missing");
    },
  },
  {
    id: "release/evicted-neighbor",
    title: "holds that are released together with an evicted one report no loss",
    offer: ["inspect", "evict"],
    async run(context) {
      const peer = await context.peer();
      for (const mode of context.harness.guarantees.modes.filter((supported) => supported !== "semaphore")) {
        const key = context.key();
        const neighbor = () => hold(context, peer, mode === "shared" ? { key, mode } : {});
        const evicted = await hold(context, peer, { key, mode, owner: "target" });
        const [first, last] = [await neighbor(), await neighbor()];
        await endTarget("evict", peer, key);
        // An adapter may send the first release alone, and batch the others.
        await Promise.all([releaseHealthy(first, "a neighbor"), evicted.release(), releaseHealthy(last, "a neighbor")]);
      }
    },
  },
  {
    id: "release/taken",
    title: "a release reports that its hold was lost to a rival, who keeps the lock",
    offer: ["missingAtRelease", "forceRelease"],
    async run(context) {
      const [local, remote, key] = [await context.peer(), await context.peer(), context.key()];
      const { harness } = context;
      const claim = await hold(context, local, { key });
      await remote.provider.forceRelease?.(key);
      await hold(context, remote, { key });
      await claim.release();
      // A session can notice the loss before its release.
      const isReported = (): boolean => claim.missingAtRelease === "lost" || claim.lost?.aborted === true;
      // A quorum resolves at its first majority, so the deciding reply can come later.
      if (harness.guarantees.exclusion === "quorum") {
        await context.until(isReported, context.slackMs, "the report of the loss");
      }
      assert.ok(isReported(), `missingAtRelease is ${claim.missingAtRelease} although a rival holds the lock`);
      await context.assertTaken(remote, key);
    },
  },
];

async function hold(context: TestContext, peer: Peer, request: Partial<ClaimRequest> = {}): Promise<Claim> {
  const claim = context.claim(peer, { key: context.key(), ...request });
  await context.acquireWithin(claim);
  return claim;
}

/** Ends the hold of the owner "target" by the token that `inspect` shows, which can differ from the holder's own. */
async function endTarget(action: "revoke" | "evict", { provider }: Peer, key: string): Promise<void> {
  const target = (await provider.inspect?.(key))?.holders.find(({ owner }) => owner === "target");
  assert.ok(target !== undefined, "inspect does not show the holder");
  await provider[action]?.(key, target.fencingToken);
}

async function releaseHealthy(claim: Claim, what: string): Promise<void> {
  await claim.release();
  assert.equal(claim.missingAtRelease, undefined, `${what} was reported as missing`);
}
