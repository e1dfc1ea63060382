import assert from "node:assert/strict";
import type { Claim } from "@dlock/core/adapter";
import type { LawContext } from "../../context/law-context.js";
import type { Law } from "../../context/law.js";
import type { Link, Peer } from "../../harness/harness.js";
import { now, sleep } from "../../time/clock.js";
import { Stopwatch } from "../../time/stopwatch.js";

const ofQuorum = {
  exempt: ({ exclusion }) => (exclusion === "quorum" ? undefined : `exclusion: ${exclusion}`),
  needs: ["quorum"],
  offer: "inspect",
} satisfies Partial<Law>;

/** Laws about the members of a quorum that answer after its majority. */
export const slowMembers: readonly Law[] = [
  {
    ...ofQuorum,
    id: "quorum/joins",
    title: "a member that needs less than twice the time of the majority joins the hold, and counts for it",
    async run(context) {
      const { claim, fast, slow, heldAt } = await openQuorum(context);
      // Not by the pace: the time that a member has for a call does not grow with it.
      for (const link of fast) link.delay(100);
      for (const link of slow) link.delay(120);
      await context.acquireWithin(claim, 1_000 + context.slack);
      await sleep(500);
      assert.equal(await heldAt(), fast.length + slow.length, "a member that answered in time is not in the hold");
      for (const link of fast.slice(0, slow.length)) link.cut();
      assert.ok(await context.reportsHold(claim), "the members that joined do not count for the majority");
    },
  },
  {
    ...ofQuorum,
    id: "quorum/late-grant",
    title: "a grant that comes after the time to join, or after the release, is undone at once",
    async run(context) {
      for (const isReleased of [false, true]) {
        const quorum = await openQuorum(context);
        await holdWithoutSlow(context, quorum, isReleased);
        const expected = isReleased ? 0 : quorum.fast.length;
        await until(context, async () => (await quorum.heldAt()) === expected, "a late grant was not undone");
      }
    },
  },
  {
    ...ofQuorum,
    id: "quorum/one-holder-each",
    title: "a member whose grant was undone counts for its next holder, and not for the first one",
    async run(context) {
      const quorum = await openQuorum(context);
      const { key, claim, fast, members } = quorum;
      await holdWithoutSlow(context, quorum, false);
      for (const member of members.slice(fast.length)) {
        await context.acquireWithin(context.claim(member, { key, join: false }), context.slack, "the slow member");
      }
      fast[0]?.cut();
      assert.equal(await context.reportsHold(claim), false, "a member counts for two holders");
    },
  },
];

/** A new claim to a quorum that is connected to all its members. */
interface OpenQuorum {
  readonly key: string;
  readonly claim: Claim;
  readonly members: readonly Peer[];
  /** The links to the first members, which are just a majority. */
  readonly fast: readonly Link[];
  readonly slow: readonly Link[];
  /** Resolves with the number of members at which the key is held. */
  readonly heldAt: () => Promise<number>;
}

async function openQuorum(context: LawContext): Promise<OpenQuorum> {
  const { quorum } = context.harness;
  assert.ok(quorum);
  const peer = await context.peer(quorum.openLinked);
  const members = await Promise.all(quorum.members.map((open) => context.peer(open)));
  const key = context.key();
  const heldAt = async (): Promise<number> => {
    const statuses = await Promise.all(members.map(async ({ provider }) => provider.inspect?.(key)));
    return statuses.filter((status) => status?.holders.length).length;
  };
  // A member that has to connect first would be slower than the law makes it.
  const reachesAll = async (): Promise<boolean> => {
    const claim = context.claim(peer, { key });
    await context.acquireWithin(claim);
    const count = await heldAt();
    await claim.release();
    return count === members.length;
  };
  await until(context, reachesAll, "a free lock is not taken at all members");
  await until(context, async () => (await heldAt()) === 0, "a lock is not released at all members");
  const majority = Math.floor(members.length / 2) + 1;
  const [fast, slow] = [peer.links.slice(0, majority), peer.links.slice(majority)];
  return { key, claim: context.claim(peer, { key }), members, fast, slow, heldAt };
}

/** Takes the lock while the slow members get no request. Resolves when they have had time for it, after the time to join or after the release. */
async function holdWithoutSlow(context: LawContext, { claim, slow }: OpenQuorum, releases: boolean): Promise<void> {
  for (const link of slow) link.freeze();
  const { askedAt } = await context.acquireWithin(claim);
  if (releases) await claim.release();
  // In steps: after a blocked event loop, the timers of the quorum still come first.
  else for (const ms of [now() - askedAt, 10, 10, 10]) await sleep(ms);
  for (const link of slow) link.heal();
  await sleep(context.slack / 4);
}

async function until(context: LawContext, holds: () => Promise<boolean>, failure: string): Promise<void> {
  for (const watch = new Stopwatch(); !(await holds()); await sleep(5)) {
    assert.ok(!(await watch.passed(2 * context.slack)), failure);
  }
}
