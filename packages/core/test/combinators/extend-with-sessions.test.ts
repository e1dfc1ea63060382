import { createLocks, type LockProvider } from "@dlock/core";
import { type LeaseClaim, monotonicNow } from "@dlock/core/adapter";
import { migrate, quorum } from "@dlock/core/combinators";
import { leader } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { sleep, useVirtualTime } from "../support.js";
import { holdersOf, type Member, member } from "./member.js";

useVirtualTime();

const sessionTimeoutMs = 30_000;
const names = { from: "a", to: "b" };

/** Makes the member's holds last for the session's timeout, whatever their ttl. */
function withSessions(inner: Member, { hasHeartbeat = true } = {}): LockProvider {
  return {
    guarantees: { ...inner.guarantees, alive: "session" },
    claim(request) {
      const claim = inner.claim({ ...request, ttl: sessionTimeoutMs }) as LeaseClaim;
      let provenAt = monotonicNow();
      const renew = async (): Promise<boolean> => {
        const sentAt = monotonicNow();
        const isHeld = await claim.renew(sessionTimeoutMs);
        if (isHeld) provenAt = sentAt;
        return isHeld;
      };
      const session = { lost: new AbortController().signal, certainUntil: () => provenAt + 0.9 * sessionTimeoutMs };
      return { ...claim, ...session, ttl: sessionTimeoutMs, renew: hasHeartbeat ? renew : undefined };
    },
  };
}

/** In each combination, only `b` has sessions. */
const combinations = {
  migration: (a: Member, b: Member) => migrate({ from: a, to: withSessions(b), names }),
  quorum: (a: Member, b: Member, c: Member) => quorum([a, withSessions(b), c]),
  "migration from a quorum": (a: Member, b: Member, c: Member) =>
    migrate({ from: quorum([a, withSessions(b), c]), to: member("d"), names }),
};
type Combination = keyof typeof combinations;

async function hold(combination: Combination, ttl = 9_000) {
  const [a, b, c] = [member("a"), member("b"), member("c")];
  const warnings: string[] = [];
  const on = { warning: ({ code }: { readonly code: string }) => void warnings.push(code) };
  const locks = await createLocks(combinations[combination](a, b, c), { on });
  const lock = await locks.acquire("k", { ttl, owner: "holder" });
  return { members: { a, b, c }, a, b, c, locks, lock, warnings };
}

const renewalsOf = ({ log }: Member): number => log.filter((call) => call.endsWith(".renew")).length;

test.each([
  ["migration", ["a"]],
  ["migration", ["b"]],
  ["quorum", ["a", "b"]],
  ["quorum", ["a", "c"]],
  ["migration from a quorum", ["b", "c"]],
] as const)("extend() in a %s rejects if the lock is gone on %j", async (combination, gone) => {
  const { members, lock } = await hold(combination);
  for (const name of gone) await members[name].inner.forceRelease!("k");
  await expect(lock.extend()).rejects.toMatchObject({ code: "LOCK_LOST" });
  expect(lock.signal.aborted).toBe(true);
});

test("extend() in a quorum needs only a majority", async () => {
  const { a, lock } = await hold("quorum");
  await a.inner.forceRelease!("k");
  await lock.extend();
  a.state = "silent";
  await lock.extend();
  lock.throwIfLost();
});

test("calls of extend() do not pile up on a quorum's slowest member", async () => {
  const { a, c, lock } = await hold("quorum");
  a.delay = 100;
  for (let call = 0; call < 400; call++) await lock.extend();
  c.state = "silent";
  const startedAt = performance.now();
  await lock.extend();
  // The majority takes two round trips, and the silent member gets as long again.
  expect(performance.now() - startedAt).toBeLessThan(410);
});

test("extend() is not answered by a request that was sent before the call", async () => {
  const [a, b, c] = [member("a"), member("b"), member("c")];
  const replyLate: LockProvider["claim"] = (request) => {
    const claim = a.claim(request) as LeaseClaim;
    return { ...claim, renew: (ttl) => claim.renew(ttl).then((isHeld) => sleep(100).then(() => isHeld)) };
  };
  await using locks = await createLocks(quorum([{ ...a, claim: replyLate }, withSessions(b), c]));
  const lock = await locks.acquire("k");
  await lock.extend();
  for (const gone of [a, c]) await gone.inner.forceRelease!("k");
  await expect(lock.extend()).rejects.toMatchObject({ code: "LOCK_LOST" });
});

test.each(["migration", "quorum"] as const)("a leader on a %s steps down at its renewDeadline", async (combination) => {
  const { a, b, locks } = await hold(combination, 60_000);
  const { value: term } = await leader(locks, "boss").terms().next();
  for (const failing of [a, b]) failing.state = "silent";
  await sleep(9_900);
  expect(term.signal.aborted).toBe(false);
  await sleep(200);
  expect(term.signal.aborted).toBe(true);
});

test("extend() asks the other side of a migration if a session has no heartbeat", async () => {
  const a = member("a");
  await using locks = await createLocks(
    migrate({ from: a, to: withSessions(member("b"), { hasHeartbeat: false }), names }),
  );
  const lock = await locks.acquire("k");
  await lock.extend();
  await a.inner.forceRelease!("k");
  await expect(lock.extend()).rejects.toMatchObject({ code: "LOCK_LOST" });
});

describe.each(Object.keys(combinations) as Combination[])("in a %s with sessions", (combination) => {
  test.each(["down", "silent"] as const)("members that are %s fail extend(), but the lock lasts", async (state) => {
    const { a, b, lock } = await hold(combination, 20_000);
    for (const failing of [a, b]) failing.state = state;
    await expect(lock.extend()).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
    for (const failing of [a, b]) failing.state = "up";
    await sleep(60_000);
    await lock.extend();
  });

  test("a shorter ttl does not let a rival take the lease that the holder counts on", async () => {
    const { a, lock } = await hold(combination);
    await using rival = await createLocks(a.inner);
    await lock.extend(500);
    a.state = "down";
    await sleep(2_000);
    expect(await rival.tryAcquire("k")).toBeUndefined();
    lock.throwIfLost();
  });

  test("a longer ttl leaves the lease as it is, and warns", async () => {
    const { a, lock, warnings } = await hold(combination);
    await lock.extend(120_000);
    expect((await a.inner.inspect!("k")).holders[0]?.expiresIn).toBeLessThanOrEqual(9_000);
    expect(warnings).toEqual(["IGNORED_TTL"]);
  });

  test("each member renews at its own pace, also with a ttl far below the session timeout", async () => {
    const { a, b, locks, lock } = await hold(combination, 300);
    let coreRenewals = 0;
    locks.on("renewed", () => void (coreRenewals += 1));
    await lock.extend();
    await sleep(35_000);
    lock.throwIfLost();
    expect(await holdersOf(a.inner)).toEqual(["holder"]);
    expect({ coreRenewals, heartbeats: renewalsOf(b) }).toEqual({ coreRenewals: 1, heartbeats: 4 });
  });
});
