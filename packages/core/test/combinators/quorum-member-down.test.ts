import { createLocks, type LockProvider } from "@dlock/core";
import { warnProcess } from "@dlock/core/adapter";
import { migrate, prefix, quorum } from "@dlock/core/combinators";
import { once } from "@dlock/core/recipes";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { sessionProvider, sleep, useVirtualTime } from "../support.js";
import { claimOf, deadlineIn, holdersOf, type Member, member } from "./member.js";

useVirtualTime();

/** Three members that can end holds by force. Their clocks are `skewMs` apart. */
function threeMembers(skewMs = 0) {
  return ["a", "b", "c"].map((name, place): Member => {
    const one = member(name, { now: () => Date.now() + place * skewMs });
    return Object.assign(one, { revoke: one.inner.revoke!.bind(one.inner), evict: one.inner.evict!.bind(one.inner) });
  }) as [Member, Member, Member];
}

function distant(provider: LockProvider, ms: number): LockProvider {
  return {
    ...provider,
    claim(request) {
      const claim = provider.claim(request);
      const tryAcquire = claim.tryAcquire.bind(claim);
      return Object.assign(claim, { tryAcquire: (deadline: number) => sleep(ms).then(() => tryAcquire(deadline)) });
    },
  };
}

const inMigration = (from: LockProvider) => migrate({ from, to: member("to"), names: { from: "from", to: "to" } });

test.each(["exclusive", "shared"] as const)("a hold that is %s has its members' largest token", async (mode) => {
  const members = threeMembers(100);
  await using locks = await createLocks(quorum(members));
  const { fencingToken } = await locks.acquire("k", { mode });
  expect((await members[2].inspect!("k")).holders).toMatchObject([{ fencingToken }]);
  expect((await locks.inspect("k")).holders).toMatchObject([{ fencingToken }]);
});

describe("a distant member", () => {
  test.each([
    ["leases", {}],
    ["leases", { mode: "shared" }],
    ["leases", { waitTimeout: 30 }],
    ["sessions", {}],
  ] as const)("with %s keeps a lock with %o alive when a near member dies", async (kind, options) => {
    const [a, b, c] = threeMembers();
    await using locks = await createLocks(quorum([a, b, distant(kind === "leases" ? c : sessionProvider(), 60)]));
    const lock = await locks.acquire("k", { ttl: 6_000, ...options });
    await sleep(500);
    a.state = "down";
    await sleep(20_000);
    expect(lock.signal.aborted).toBe(false);
  });

  test("has its lease renewed in a quorum with sessions", async () => {
    const [a, , c] = threeMembers();
    await using locks = await createLocks(quorum([a, sessionProvider(), distant(c, 60)]));
    await locks.acquire("k", { ttl: 6_000 });
    await sleep(20_000);
    expect(await holdersOf(c)).toHaveLength(1);
  });

  test("gets an extension that was made before its grant arrived", async () => {
    const [a, b, c] = threeMembers();
    await using locks = await createLocks(quorum([a, b, distant(c, 60)]));
    await (await locks.acquire("k", { ttl: 1_000, autoRenew: false })).extend(60_000);
    await sleep(50_000);
    expect(await holdersOf(c)).toHaveLength(1);
    await sleep(11_000);
    expect(await holdersOf(c)).toEqual([]);
  });

  test("does not revive a hold after another client has had the lock", async () => {
    const [a, b, c] = threeMembers();
    [b.delay, c.delay] = [100, 1_020];
    const lateGrant = sleep(1_040);
    const claim = claimOf(quorum([a, b, c], { memberTimeout: 2_000 }), { ttl: 1_000 });
    expect(await claim.tryAcquire(deadlineIn())).toBeDefined();
    b.delay = c.delay = 0;
    await a.forceRelease!("k");
    const rival = claimOf(quorum([a, b, c]));
    expect(await rival.tryAcquire(deadlineIn())).toBeDefined();
    await rival.release();
    await lateGrant;
    expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
  });

  test.each([0, -100, 5_000])("ends its part of a hold by force, with clocks %i ms apart", async (skewMs) => {
    const [a, b, c] = threeMembers(skewMs);
    await using locks = await createLocks(quorum([a, b, distant(c, 60)]));
    const { fencingToken } = await locks.acquire("k");
    await sleep(500);
    await using operator = await createLocks(quorum([a, b, c]));
    expect((await operator.inspect("k")).holders[0]?.fencingToken).toBeGreaterThanOrEqual(fencingToken);
    expect(await holdersOf(c)).toHaveLength(1);
    expect((await operator.forceRelease("k", { fencingToken, grace: 0 })).ended).toMatchObject([{ fencingToken }]);
    expect(await Promise.all([a, b, c].map((one) => holdersOf(one)))).toEqual([[], [], []]);
  });
});

describe("with a member down", () => {
  test.each(["silent", "down"] as const)("and %s, a race between two zones has one winner", async (state) => {
    const [a, b, c] = threeMembers();
    c.state = state;
    await using first = await createLocks(quorum([a, distant(b, 2), c]));
    await using second = await createLocks(quorum([distant(a, 2), b, c]));
    for (let race = 0; race < 30; race++) {
      const since = performance.now();
      const tries = [first, second, first, second].map((locks) => locks.tryAcquire(`k${race}`));
      const won = await Promise.any(tries.map(async (tried) => (await tried) ?? Promise.reject(new Error("refused"))));
      expect(performance.now() - since).toBeLessThan(race === 0 ? 2_000 : 1_000);
      expect((await Promise.all(tries)).filter(Boolean)).toEqual([won]);
      await won.release();
    }
  });

  test("inspect waits for it only once", async () => {
    const members = threeMembers();
    members[2].state = "silent";
    await using locks = await createLocks(quorum(members));
    await locks.inspect("k");
    const since = performance.now();
    await locks.inspect("k");
    expect(performance.now() - since).toBeLessThan(100);
  });

  describe.each([
    ["a quorum", (provider: LockProvider) => provider],
    ["a migration", inMigration],
  ])("once on %s", (_, wrap) => {
    test.each([
      { blocked: 1, ttl: 4_000, outcome: "ran" },
      { blocked: 1, ttl: 50_000, outcome: "LOCK_BACKEND" },
      { blocked: 2, ttl: 4_000, outcome: "skipped" },
    ])("reports $outcome if another client has $blocked members for $ttl ms", async ({ blocked, ttl, outcome }) => {
      const members = threeMembers();
      members[2].state = "down";
      for (const one of members.slice(0, blocked)) await claimOf(one, { ttl }).tryAcquire(deadlineIn());
      await using locks = await createLocks(wrap(quorum(members)));
      const tick = once(locks, "k", { every: 60_000 }, () => "ran");
      expect(
        await tick.then(
          (ran) => ran?.result ?? "skipped",
          ({ code }: { code: string }) => code,
        ),
      ).toBe(outcome);
    });
  });

  test.each(
    [0, 1, 2].flatMap((down) => [1, 5_000].flatMap((skewMs) => [0, 30_000].map((grace) => ({ down, skewMs, grace })))),
  )("forceRelease is certain only if the holder knows, %o", async ({ down, skewMs, grace }) => {
    const members = threeMembers(skewMs);
    await using holder = await createLocks(quorum(members));
    await using operator = await createLocks(quorum(members));
    const { fencingToken, signal } = await holder.acquire("k");
    members[down]!.state = "down";
    const { certain } = await operator.forceRelease("k", { fencingToken, grace });
    expect(certain && !signal.aborted).toBe(false);
  });
});

describe("the warning MEMBER_DOWN", () => {
  async function open(members: readonly LockProvider[], wrap = (provider: LockProvider) => provider) {
    const locks = await createLocks(wrap(quorum(members, { names: ["east", "west", "north"] })));
    const warnings: string[] = [];
    locks.on("warning", ({ code, message }) => warnings.push(`${code} ${message}`));
    const work = async (times: number, pauseMs = 500) => {
      for (let turn = 0; turn < times; turn++) await locks.withLock(`k${turn}`, () => {}).then(() => sleep(pauseMs));
    };
    return { locks, warnings, work };
  }
  const warning: unknown = expect.stringMatching(/^MEMBER_DOWN .* north /);

  test.each(["down", "silent"] as const)("names a member that is %s, once in ten minutes", async (state) => {
    const members = threeMembers();
    const { warnings, work } = await open(members, (provider) => prefix(inMigration({ ...provider }), "app:"));
    members[2].state = state;
    await work(20);
    expect(warnings).toEqual([warning]);
    await work(11, 60_000);
    expect(warnings).toEqual([warning, warning]);
  });

  test("repeats for a member that recovered, but ever more rarely while it flaps", async () => {
    const members = threeMembers();
    const { warnings, work } = await open(members);
    const flap = async (times: number) => {
      for (let turn = 0; turn < 2 * times; turn++) {
        members[2].state = turn % 2 === 0 ? "down" : "up";
        await work(3);
      }
    };
    await flap(2);
    expect(warnings).toEqual([warning, warning]);
    await flap(50);
    expect(warnings).toHaveLength(5);
    await work(11, 60_000);
    await flap(2);
    expect(warnings).toHaveLength(7);
  });

  test("repeats as a process warning too", () => {
    const emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    onTestFinished(() => emitWarning.mockRestore());
    for (const message of ["north", "north"]) warnProcess({ code: "MEMBER_DOWN", message });
    expect(emitWarning).toHaveBeenCalledTimes(2);
  });

  test("reaches a process that only renews a lock", async () => {
    const members = threeMembers();
    const { locks, warnings } = await open(members);
    await using _lock = await locks.acquire("k");
    members[2].state = "silent";
    await sleep(35_000);
    expect(warnings).toEqual([warning]);
  });

  test("names a member whose attempts only wait for a connection until they are released", async () => {
    const [a, b, c] = threeMembers();
    c.state = "silent";
    const claim: LockProvider["claim"] = (request) => {
      const { promise, resolve } = Promise.withResolvers<undefined>();
      return { ...c.claim(request), tryAcquire: () => promise, release: async () => resolve(undefined) };
    };
    const { warnings, work } = await open([a, b, { ...c, claim }]);
    await work(10);
    expect(warnings).toEqual([warning]);
  });

  test("is not caused by distance or by single failures", async () => {
    const members = threeMembers();
    members[1].delay = 200;
    const { warnings, work } = await open(members);
    for (const state of ["up", "down", "up", "down", "up"] as const) {
      members[2].state = state;
      await work(state === "up" ? 10 : 1);
    }
    expect(warnings).toEqual([]);
  });
});
