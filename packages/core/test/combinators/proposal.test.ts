import { createLocks, type FencingToken } from "@dlock/core";
import type { ClaimRequest, LeaseClaim } from "@dlock/core/adapter";
import { quorum } from "@dlock/core/combinators";
import { describe, expect, test } from "vitest";
import { sleep, until, useVirtualTime } from "../support.js";
import { claimOf, deadlineIn, holdersOf, type Member, member } from "./member.js";

interface Taker extends Member {
  /** ms that the answer to an attempt takes on its way back. */
  lag: number;
  /** What it adds to a token that it gives, because it does not take the proposal. */
  offset: bigint;
}

/** A member that gives the proposed token if that is larger than its last one, and the next one otherwise. */
function taker(name: string): Taker {
  const plain = member(name);
  const inner = plain.claim.bind(plain);
  let last = 0n;
  const claim = (request: ClaimRequest): LeaseClaim => {
    const own = inner(request) as LeaseClaim;
    const tokens = new Map<FencingToken, FencingToken>();
    return {
      ...own,
      get tokenClock() {
        return Date.now() * 1_000;
      },
      async tryAcquire(deadline, proposed = BigInt(Date.now() * 1_000)) {
        const granted = await own.tryAcquire(deadline);
        if (granted !== undefined && !tokens.has(granted)) {
          const wanted = proposed + made.offset;
          tokens.set(granted, (last = wanted > last ? wanted : last + 1n));
        }
        if (made.lag > 0) await sleep(made.lag);
        return granted === undefined ? undefined : tokens.get(granted);
      },
      async raise(floor) {
        const held = await own.raise!(floor);
        if (held && floor > last) last = floor;
        return held;
      },
    };
  };
  const made: Taker = Object.assign(plain, { lag: 0, offset: 0n, claim });
  return made;
}

const names = ["a", "b", "c", "d", "e"];
const five = () => names.map(taker) as [Taker, Taker, Taker, Taker, Taker];
const calls = (members: readonly Member[], call: string) =>
  members.flatMap(({ log }) => log).filter((one) => one.endsWith(call));
const heldBy = async (members: readonly Member[]): Promise<string> => {
  const holders = await Promise.all(members.map(({ inner }) => holdersOf(inner)));
  return holders.map((at, place) => (at.length > 0 ? names[place] : "-")).join("");
};
const long = { ttl: 60_000 };

describe("a quorum whose members accept a proposed token", () => {
  useVirtualTime();

  test("takes and releases a free lock with one call each to every member", async () => {
    const members = five();
    await using locks = await createLocks(quorum(members));
    const proposed = BigInt(Date.now() * 1_000);
    expect(await locks.withLock("k", ({ fencingToken }) => fencingToken)).toBe(proposed);
    await sleep(5_000);
    expect(members.map(({ log }) => log)).toEqual(names.map((name) => [`${name}.tryAcquire`, `${name}.release`]));
  });

  test("takes and releases it without any wait for two members that are unresponsive", async () => {
    const members = five();
    members[0].state = members[3].state = "silent";
    const claim = claimOf(quorum(members), long);
    const since = performance.now();
    expect(await claim.tryAcquire(deadlineIn())).toBeDefined();
    await claim.release();
    expect(performance.now()).toBe(since);
    expect(await heldBy(members)).toBe("-----");
  });

  test("keeps a member that replies within its timeout, and undoes a later grant", async () => {
    const members = five();
    for (const [place, lag] of [10, 10, 10, 900, 1_500].entries()) members[place]!.lag = lag;
    const claim = claimOf(quorum(members), long) as LeaseClaim;
    const since = performance.now();
    await claim.tryAcquire(deadlineIn());
    expect(performance.now() - since).toBe(10);
    await until(async () => (await heldBy(members)) === "abcd-", 1_100);
    // The one that has joined counts for the majority.
    await members[0].inner.forceRelease!("k");
    expect(await claim.renew(60_000)).toBe(true);
    await claim.release();
  });

  test("counts a member that joins after the hold was renewed", async () => {
    const members = five();
    members[3].lag = members[4].lag = 3;
    const claim = claimOf(quorum(members), long) as LeaseClaim;
    await claim.tryAcquire(deadlineIn());
    expect(await claim.renew(60_000)).toBe(true);
    await sleep(20);
    members[0].state = members[1].state = "down";
    expect(await claim.renew(60_000)).toBe(true);
  });

  test("does not count a member whose grant was undone and that another client now holds", async () => {
    const members = five();
    members[3].lag = members[4].lag = 200;
    const claim = claimOf(quorum(members, { memberTimeout: 50 }), long) as LeaseClaim;
    await claim.tryAcquire(deadlineIn());
    await until(async () => (await heldBy(members)) === "abc--", 100);
    for (const { inner } of members.slice(3)) expect(await claimOf(inner, long).tryAcquire(deadlineIn())).toBeDefined();
    await sleep(300);
    await members[0].inner.forceRelease!("k");
    expect(await claim.renew(60_000)).toBe(false);
  });

  test.each(["at once", "before the majority"])(
    "leaves nothing at a slow member when it is released %s",
    async (when) => {
      const members = five();
      for (const one of members.slice(when === "at once" ? 3 : 1)) one.delay = 50;
      const claim = claimOf(quorum(members), long);
      const answer = claim.tryAcquire(deadlineIn());
      if (when === "at once") await answer;
      await claim.release();
      expect((await answer) === undefined).toBe(when !== "at once");
      await sleep(200);
      expect(await heldBy(members)).toBe("-----");
    },
  );

  test.each(["stuck", "deaf"])(
    "keeps trying to release on a member that is %s, after the release has returned",
    async (fault) => {
      const members = five();
      const claim = claimOf(quorum(members, { memberTimeout: 100 }), long);
      if (fault === "deaf") members[4].state = "deaf";
      await claim.tryAcquire(deadlineIn());
      if (fault === "deaf") members[4].state = "silent";
      else members[4].stuck = true;
      await claim.release();
      expect(await heldBy(members)).toBe("----e");
      Object.assign(members[4], { state: "up", stuck: false });
      await until(async () => (await heldBy(members)) === "-----", 2_000);
    },
  );

  test("does not confirm a release while a majority still holds the lock", async () => {
    const members = five();
    const claim = claimOf(quorum(members, { memberTimeout: 100 }), { ttl: 1_000 });
    await claim.tryAcquire(deadlineIn());
    for (const one of members.slice(2)) one.state = "silent";
    await expect(claim.release()).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  });

  test("rejects in time when no majority replies, and undoes the others", async () => {
    const members = five();
    for (const one of members.slice(2)) one.state = "deaf";
    const since = performance.now();
    const claim = claimOf(quorum(members, { memberTimeout: 100 }), long);
    await expect(claim.tryAcquire(deadlineIn())).rejects.toThrow(/^2 of 5/);
    expect(performance.now() - since).toBeLessThan(200);
    await until(async () => (await heldBy(members)) === "-----", 100);
  });

  test("raises the others to the largest token when fewer than a majority give the proposed one", async () => {
    const members = five();
    members[2].offset = 3_600_000_000n;
    members[3].state = members[4].state = "silent";
    const first = claimOf(quorum(members), long);
    const token = await first.tryAcquire(deadlineIn());
    await first.release();
    expect(calls(members, "raise")).toEqual(["a.raise", "b.raise"]);
    members[1].state = members[2].state = "silent";
    members[3].state = members[4].state = "up";
    await sleep(10);
    expect(await claimOf(quorum(members), long).tryAcquire(deadlineIn())).toBeGreaterThan(token!);
  });

  test("raises a member that joins with a smaller token, and keeps one with a larger token", async () => {
    const members = five();
    Object.assign(members[3], { lag: 2, offset: -1n });
    Object.assign(members[4], { lag: 2, offset: 1n });
    await claimOf(quorum(members), long).tryAcquire(deadlineIn());
    await sleep(20);
    expect(await heldBy(members)).toBe("abcde");
    expect(calls(members, "raise")).toEqual(["d.raise"]);
  });

  test("keeps tokens in order if one clock is ahead and another member loses its counter", async () => {
    // In the middle, its token is neither the first nor the last of the second vote.
    const [forgetful, ahead, absent] = five();
    ahead.offset = 500_000n;
    absent.state = "down";
    const first = claimOf(quorum([forgetful, ahead, absent]), long);
    const token = await first.tryAcquire(deadlineIn());
    await first.release();
    absent.state = "up";
    expect(await claimOf(quorum([taker("a"), ahead, absent]), long).tryAcquire(deadlineIn())).toBeGreaterThan(token!);
  });

  test("counts a hold that would end soon as refused", async () => {
    const members = five();
    for (const one of members) one.lag = 190;
    expect(
      await claimOf(quorum(members, { memberTimeout: 1_000 }), { ttl: 200 }).tryAcquire(deadlineIn()),
    ).toBeUndefined();
  });

  test(
    "has one holder at a time and increasing tokens, whichever proposals its members accept and however slow they are",
    { retry: 0 },
    async () => {
      let seed = 41;
      const below = (limit: number) => (seed = (seed * 48_271) % 2_147_483_647) % limit;
      const members = five();
      let [inside, last] = [0, 0n];
      const work = async () => {
        await using locks = await createLocks(quorum(members));
        for (let round = 0; round < 40; round++) {
          await sleep(below(60));
          const one = members[below(5)]!;
          Object.assign(one, { lag: [0, 0, 3, 30][below(4)], offset: [0n, 0n, 0n, 9_000n, -9_000n][below(5)] });
          await locks.withLock("k", async ({ fencingToken }) => {
            expect(++inside).toBe(1);
            expect(fencingToken).toBeGreaterThan(last);
            last = fencingToken;
            if (below(2) === 0) await sleep(below(12));
            inside--;
          });
        }
      };
      await Promise.all([work(), work(), work()]);
      await until(async () => (await heldBy(members)) === "-----", 2_000);
    },
  );
});
