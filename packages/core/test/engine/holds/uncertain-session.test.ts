import { type AcquireOptions, createLocks, type Lock, type LockProvider, type Locks } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { acquirePermits, leader, withLocks, withPermits } from "@dlock/core/recipes";
import { expect, onTestFinished, test } from "vitest";
import { faulty, never, sleep, until, useVirtualTime } from "../../support.js";

useVirtualTime();

const lost = { code: "LOCK_LOST" };
const sessionTimeout = 30_000;

/**
 * A holder on a session that the server keeps, and a rival. `doubt` makes the current holds uncertain, and `expire` ends
 * their session. A release takes longer than an attempt, so a try that does not wait for one finds the key held.
 */
async function onSession(members: Partial<LockProvider> = {}) {
  const server = memoryProvider();
  const slow = faulty({ release: (send) => sleep(20).then(send) }, server);
  let session = { lost: new AbortController(), isCertain: true };
  const provider: LockProvider = {
    ...server,
    ...members,
    guarantees: { ...server.guarantees, alive: "session" },
    claim(request) {
      const own = session;
      const claim = slow.claim({ ...request, ttl: 3_600_000 });
      return Object.assign(claim, {
        ttl: sessionTimeout,
        renew: undefined,
        lost: own.lost.signal,
        certainUntil: () => (own.isCertain ? monotonicNow() + 100 : 0),
      });
    },
  };
  const [locks, rival] = [await createLocks(provider), await createLocks(server)];
  onTestFinished(() => Promise.all([locks.close(), rival.close()]).then(() => {}));
  const replaceSession = () => {
    const old = session;
    session = { lost: new AbortController(), isCertain: true };
    return old;
  };
  return {
    locks,
    rival,
    doubt: () => void (replaceSession().isCertain = false),
    expire: () => replaceSession().lost.abort(new Error("the session has expired")),
    isHeld: async (key = "k") => (await rival.inspect(key)).holders.length > 0,
  };
}

/** Starts a task that never ends, and resolves with its lock. */
const hang = (locks: Locks, options: AcquireOptions = {}) =>
  new Promise<Lock>((resolve) => void locks.withLock("k", options, (lock) => (resolve(lock), never())));

test("a rival enters when the task has stopped, and not when its signal aborts", async () => {
  const { locks, rival, doubt } = await onSession();
  const events: string[] = [];
  let entered: Promise<unknown> | undefined;
  const call = locks.withLock("k", async ({ signal }) => {
    entered = rival.withLock("k", () => events.push("rival"));
    doubt();
    await until(() => signal.aborted, 150);
    await sleep(2_000);
    events.push("stopped");
  });
  await expect(call).rejects.toMatchObject(lost);
  const stoppedAt = performance.now();
  await entered;
  expect(events).toEqual(["stopped", "rival"]);
  expect(performance.now() - stoppedAt).toBeLessThan(50);
});

test("a task that hangs keeps others out for half the session timeout", async () => {
  const { locks, doubt, isHeld } = await onSession();
  const lock = await hang(locks);
  doubt();
  await until(() => lock.signal.aborted);
  await sleep(sessionTimeout / 2 - 100);
  expect(await isHeld()).toBe(true);
  await sleep(200);
  expect(await isHeld()).toBe(false);
});

test("every key of a set is kept", async () => {
  const { locks, doubt, isHeld } = await onSession();
  const call = withLocks(locks, ["a", "b"], async () => {
    doubt();
    await sleep(2_000);
    return [await isHeld("a"), await isHeld("b")];
  });
  await expect(call).rejects.toMatchObject({ ...lost, result: [true, true] });
  expect([await isHeld("a"), await isHeld("b")]).toEqual([false, false]);
});

test.each<[string, (locks: Locks, lock: Lock) => Promise<unknown>]>([
  ["withLock", (locks) => locks.withLock("k", { waitTimeout: 500 }, () => true)],
  ["tryWithLock", (locks) => locks.tryWithLock("k", () => true)],
  ["a set that may not wait", (locks) => locks.acquireAll(["a", "k"], { waitTimeout: 0 })],
  [
    "a release and a reentrant try",
    (locks, lock) => lock.release().then(() => locks.tryAcquire("k", { reentrant: true })),
  ],
])("a task takes its lost key again with %s", async (_, takeAgain) => {
  const { locks, doubt } = await onSession();
  const call = locks.withLock("k", async (lock) => {
    doubt();
    await sleep(1_000);
    return Boolean(await takeAgain(locks, lock));
  });
  await expect(call).rejects.toMatchObject({ ...lost, result: true });
});

test("a set frees the lost key before it waits for a rival that needs it", async () => {
  const { locks, rival, doubt } = await onSession();
  const call = locks.withLock("k", async () => {
    void withLocks(rival, ["a", "k"], () => {});
    doubt();
    await sleep(1_000);
    return withLocks(locks, ["a", "k"], { waitTimeout: 500 }, () => "again");
  });
  await expect(call).rejects.toMatchObject({ ...lost, result: "again" });
});

test("a call for permits frees the lost permit before it waits at the gate", async () => {
  const { locks, rival, doubt } = await onSession();
  const call = locks.withLock("k", { limit: 2 }, async () => {
    void acquirePermits(rival, "k", { permits: 2, limit: 2 }).then((set) => set.release());
    doubt();
    await sleep(1_000);
    return (await acquirePermits(locks, "k", { permits: 2, limit: 2, waitTimeout: 500 })).release();
  });
  await expect(call).rejects.toMatchObject({ ...lost, result: true });
});

test.each([0, 500])("a task with several permits takes them all again (waitTimeout: %i)", async (waitTimeout) => {
  const { locks, doubt } = await onSession();
  const call = withPermits(locks, "k", { permits: 3, limit: 3 }, async () => {
    doubt();
    await sleep(1_000);
    return withPermits(locks, "k", { permits: 3, limit: 3, waitTimeout }, () => "again");
  });
  await expect(call).rejects.toMatchObject({ ...lost, result: "again" });
});

test("a lock that takes one of a few connections is released at once", async () => {
  const capacity = { most: 1 };
  const { locks, doubt, isHeld } = await onSession({ capacityFor: () => capacity });
  const lock = await hang(locks);
  doubt();
  await until(() => lock.signal.aborted);
  await sleep(50);
  expect(await isHeld()).toBe(false);
});

test("a reentrant call, a detached call and a call for another key leave the lock where it is", async () => {
  const { locks, doubt, isHeld } = await onSession();
  const call = locks.withLock("k", async () => {
    doubt();
    await sleep(1_000);
    await locks.acquire("k", { reentrant: true }).catch(() => {});
    await locks.tryAcquire("k", { detached: true });
    await locks.acquireAll(["k"], { detached: true, waitTimeout: 0 }).catch(() => {});
    await acquirePermits(locks, "k", { permits: 1, limit: 1, detached: true, waitTimeout: 0 }).catch(() => {});
    await locks.withLock("other", () => {});
    await sleep(100);
    return isHeld();
  });
  await expect(call).rejects.toMatchObject({ ...lost, result: true });
});

test("a lock from acquire is released at once", async () => {
  const { locks, doubt, isHeld } = await onSession();
  const lock = await locks.acquire("k");
  doubt();
  await until(() => lock.signal.aborted);
  await sleep(50);
  expect(await isHeld()).toBe(false);
});

test.each([{ maxHold: 1_000 }, { autoRenew: false }])("a hold that %o ends is released at once", async (options) => {
  const { locks, isHeld } = await onSession();
  const lock = await hang(locks, { ...options, ttl: 2_000 });
  await until(() => lock.signal.aborted);
  await sleep(50);
  expect(await isHeld()).toBe(false);
});

test("a hold that becomes uncertain after its maxHold is released at once", async () => {
  const { locks, doubt, isHeld } = await onSession();
  const lock = await hang(locks, { maxHold: 1_000 });
  await sleep(2_000);
  doubt();
  await until(() => lock.signal.aborted);
  await sleep(50);
  expect(await isHeld()).toBe(false);
});

test("a hold with a time limit is kept, but not beyond that limit", async () => {
  const { locks, doubt, isHeld } = await onSession();
  await hang(locks, { autoRenew: false, ttl: 5_000 });
  doubt();
  await sleep(4_800);
  expect(await isHeld()).toBe(true);
  await sleep(300);
  expect(await isHeld()).toBe(false);
});

test("a hold whose session has expired is given up at once", async () => {
  const { locks, expire, isHeld } = await onSession();
  await hang(locks);
  expire();
  await sleep(50);
  expect(await isHeld()).toBe(false);
});

test.each([false, true])("close waits five seconds for a task, and releases (uncertain: %s)", async (isUncertain) => {
  const { locks, doubt, isHeld } = await onSession();
  await hang(locks);
  if (isUncertain) doubt();
  await sleep(1_000);
  const startedAt = performance.now();
  await locks.close();
  expect(performance.now() - startedAt).toBeCloseTo(5_000, -2);
  expect(await isHeld()).toBe(false);
});

test("a lease is released as soon as it is lost", async () => {
  const released: string[] = [];
  const provider = faulty({ renew: never, release: (send, { key }) => (released.push(key), send()) });
  const lock = await hang(await createLocks(provider), { ttl: 1_000 });
  await until(() => lock.signal.aborted);
  expect(released).toEqual(["k"]);
});

test("a leader on an uncertain session keeps others out within its own limit", async () => {
  const { locks, doubt, isHeld } = await onSession();
  const { value: term } = await leader(locks, "k").terms().next();
  doubt();
  await until(() => term.signal.aborted);
  await sleep(4_900);
  expect(await isHeld()).toBe(true);
  await sleep(200);
  expect(await isHeld()).toBe(false);
});
