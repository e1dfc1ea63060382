import assert from "node:assert/strict";
import type { Claim } from "@dlock/core/adapter";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import type { Link, Peer } from "../../harness/harness.js";
import { sleep } from "../../time/clock.js";
import { until } from "../../time/deadlines.js";

const ofQuorum = {
  exempt: ({ exclusion }) => (exclusion === "quorum" ? undefined : `exclusion: ${exclusion}`),
  needs: ["quorum"],
  offer: "inspect",
} satisfies Partial<ConformanceTest>;

/** Tests of quorum members that reply after the majority has. */
export const slowMembers: readonly ConformanceTest[] = [
  {
    ...ofQuorum,
    id: "quorum/joins",
    title: "a member that replies within twice the majority's latency joins the hold and counts towards it",
    async run(context) {
      const { claim, fast, slow, heldAt } = await openQuorum(context);
      // Do not scale these delays by the pace, because a member's timeout does not scale either.
      for (const link of fast) link.delay(100);
      for (const link of slow) link.delay(120);
      await context.acquireWithin(claim, 1_000 + context.slackMs);
      await sleep(500);
      assert.equal(await heldAt(), fast.length + slow.length, "a member that replied in time is not part of the hold");
      for (const link of fast.slice(0, slow.length)) link.cut();
      assert.ok(await context.reportsHold(claim), "the members that joined do not count for the majority");
    },
  },
  {
    ...ofQuorum,
    id: "quorum/late-grant",
    title: "a member's grant that arrives after the release is undone immediately",
    async run(context) {
      const quorum = await openQuorum(context);
      await holdWithoutSlow(context, quorum, () => quorum.claim.release());
      await until(async () => (await quorum.heldAt()) === 0, 2 * context.slackMs, "undoing a late grant");
    },
  },
  {
    ...ofQuorum,
    id: "quorum/one-holder-each",
    title: "a slow member that another client has reached first does not count for the hold",
    async run(context) {
      const quorum = await openQuorum(context);
      const { key, claim, fast, members } = quorum;
      await holdWithoutSlow(context, quorum, async () => {
        for (const member of members.slice(fast.length)) {
          await context.acquireWithin(context.claim(member, { key, join: false }), context.slackMs, "the slow member");
        }
      });
      fast[0]?.cut();
      assert.equal(await context.reportsHold(claim), false, "a member counts for two holders");
    },
  },
];

/** An unused claim on a quorum that is connected to all its members. */
interface OpenQuorum {
  readonly key: string;
  readonly claim: Claim;
  readonly members: readonly Peer[];
  /** The links to the first members, which form the smallest possible majority. */
  readonly fast: readonly Link[];
  readonly slow: readonly Link[];
  /** Resolves with the number of members on which the key is held. */
  readonly heldAt: () => Promise<number>;
}

async function openQuorum(context: TestContext): Promise<OpenQuorum> {
  const { quorum } = context.harness;
  assert.ok(quorum);
  const peer = await context.peer(quorum.openLinked);
  const members = await Promise.all(quorum.members.map((open) => context.peer(open)));
  const key = context.key();
  const heldAt = async (): Promise<number> => {
    const statuses = await Promise.all(members.map(async ({ provider }) => provider.inspect?.(key)));
    return statuses.filter((status) => status?.holders.length).length;
  };
  // Warm up all connections, because a member that still has to connect would be slower than the test intends.
  const reachesAll = async (): Promise<boolean> => {
    const claim = context.claim(peer, { key });
    await context.acquireWithin(claim);
    const count = await heldAt();
    await claim.release();
    return count === members.length;
  };
  await until(reachesAll, 2 * context.slackMs, "acquiring an uncontended lock on all members");
  await until(async () => (await heldAt()) === 0, 2 * context.slackMs, "releasing a lock on all members");
  const majority = Math.floor(members.length / 2) + 1;
  const [fast, slow] = [peer.links.slice(0, majority), peer.links.slice(majority)];
  return { key, claim: context.claim(peer, { key }), members, fast, slow, heldAt };
}

/**
 * Acquires the lock while the slow members' links are frozen. Heals the links after `meanwhile`, and gives those
 * members time to process the request.
 */
async function holdWithoutSlow(
  context: TestContext,
  { claim, slow }: OpenQuorum,
  meanwhile: () => Promise<void>,
): Promise<void> {
  for (const link of slow) link.freeze();
  await context.acquireWithin(claim);
  await meanwhile();
  for (const link of slow) link.heal();
  await sleep(context.slackMs / 4);
}
