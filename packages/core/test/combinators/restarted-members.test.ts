import { createLocks } from "@dlock/core";
import { quorum } from "@dlock/core/combinators";
import { once } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { sleep } from "../support.js";
import { useVirtualTime } from "../virtual-time.js";
import { claimOf, deadlineIn, type Member, member } from "./member.js";

useVirtualTime();

const [old, young] = [3_600_000, 1_000];

describe.each(["with", "without"])("%s proposed tokens", (proposals) => {
  /** Returns members whose data has these ages, and locks on their quorum. */
  async function open(...agesMs: (number | undefined)[]) {
    const members = agesMs.map((ageMs, index) => {
      const made = member("abcde".charAt(index));
      const intactSince = ageMs === undefined ? undefined : performance.now() - ageMs;
      const create = made.claim.bind(made);
      made.claim = (request) => {
        const claim = create(request);
        if (proposals === "without") return Object.assign(claim, { intactSince });
        const tryAcquire = claim.tryAcquire.bind(claim);
        return Object.assign(claim, {
          intactSince,
          tokenClock: 1,
          tryAcquire: async (deadline: number, proposed?: bigint) => {
            const token = await tryAcquire(deadline);
            return token === undefined ? token : (proposed ?? token);
          },
        });
      };
      return made;
    });
    const provider = quorum(members, { names: members.map((_, index) => "abcde".charAt(index)), emit() {} });
    const locks = await createLocks(provider);
    return {
      members: members as [Member, Member, Member, ...Member[]],
      locks,
      [Symbol.asyncDispose]: () => locks.close(),
    };
  }
  const holdOn = ({ inner }: Member) => claimOf(inner, { ttl: 600_000 }).tryAcquire(deadlineIn());
  const timed = async (call: Promise<unknown>): Promise<number> => {
    const startedAt = performance.now();
    expect(await call).toBeDefined();
    return performance.now() - startedAt;
  };

  test.each([
    ["an old quorum", old],
    ["a new quorum", young],
  ])("in %s, a slow member that knows the holder outweighs a restarted one", async (_, age) => {
    await using side = await open(age, age, young);
    await holdOn(side.members[0]);
    side.members[0].delay = 100;
    expect(await side.locks.tryAcquire("k")).toBeUndefined();
  });

  test("a restarted member does not complete a majority while another is down, until it is 30 seconds old", async () => {
    await using side = await open(old, old, young);
    side.members[0].state = "down";
    await expect(side.locks.acquire("k", { waitTimeout: 3_000 })).rejects.toMatchObject({
      code: "LOCK_BACKEND",
      retryable: true,
      message: expect.stringMatching(/no answer from a, and c may have forgotten .* 30 s/),
    });
    await sleep(30_000);
    await expect(side.locks.acquire("k", { ttl: 120_000, waitTimeout: 3_000 })).rejects.toThrow("120 s");
    expect(await side.locks.tryAcquire("k")).toBeDefined();
  });

  const daily = { every: 86_400_000 };

  test("a daily job doubts a restarted member only for the ttl of its run", async () => {
    await using side = await open(100 * old, 100 * old, 40_000);
    side.members[0].state = "down";
    await expect(once(side.locks, "slow", { ...daily, ttl: 120_000 }, () => {})).rejects.toThrow("120 s");
    expect(await once(side.locks, "k", daily, () => "ran")).toEqual({ result: "ran" });
  });

  test("a daily job does not run if a slow member knows the run that a restarted one has forgotten", async () => {
    await using side = await open(100 * old, 100 * old, old);
    await holdOn(side.members[0]);
    side.members[0].delay = 300;
    await expect(once(side.locks, "k", daily, () => "ran")).rejects.toThrow("the quorum refused its lock");
  });

  test("in a new quorum, a try with a majority outlasts a rival that blocks one member in all its seven rounds", async () => {
    await using side = await open(young, young, young);
    const [blocked] = side.members;
    const create = blocked.claim.bind(blocked);
    let rivalRounds = 7;
    blocked.claim = (request) => {
      const claim = create(request);
      const tryAcquire = claim.tryAcquire.bind(claim);
      return Object.assign(claim, {
        tryAcquire: async (...args: Parameters<typeof tryAcquire>) =>
          rivalRounds-- > 0 ? undefined : tryAcquire(...args),
      });
    };
    expect(await side.locks.tryAcquire("k")).toBeDefined();
    expect(rivalRounds).toBeLessThan(0);
  });

  test("a restarted member costs nothing while all members reply", async () => {
    await using side = await open(old, old, young);
    expect(await timed(side.locks.tryAcquire("k"))).toBeLessThan(10);
  });

  test.each([
    ["two old members of three", [young, old, old]],
    ["two old members of four", [old, old, old, young]],
    ["members that do not tell their age", [young, undefined, undefined]],
  ])("%s do not wait for a silent one", async (_, ages) => {
    await using side = await open(...ages);
    side.members[0].state = "silent";
    expect(await timed(side.locks.tryAcquire("k"))).toBeLessThan(50);
  });

  test("a new quorum waits half a second for a silent member, and not at all for a dead one", async () => {
    await using side = await open(young, young, 20_000);
    side.members[0].state = "silent";
    expect(await timed(side.locks.tryAcquire("k"))).toBeCloseTo(500, -2);
    side.members[0].state = "down";
    expect(await timed(side.locks.tryAcquire("other"))).toBeLessThan(50);
  });

  test("in a new quorum, a refusal counts although that member has not confirmed an earlier release", async () => {
    await using side = await open(young, young, young);
    const [first, second, third] = side.members;
    const claim = claimOf(quorum(side.members, { emit() {} }), { ttl: 30_000, join: false });
    // The first attempt gets no majority, and leaves a release pending on the first member.
    for (const each of side.members) each.state = "down";
    first.stuck = true;
    await expect(claim.tryAcquire(deadlineIn())).rejects.toThrow("0 of 3");
    for (const each of [first, second, third]) each.state = "up";
    await holdOn(first);
    expect(await claim.tryAcquire(deadlineIn(20))).toBeUndefined();
    first.stuck = false;
    await claim.release();
  });
});
