import { createLocks, LockBackendError, type LockProvider, type Locks } from "@dlock/core";
import type { MissingHold } from "@dlock/core/adapter";
import { migrate, quorum } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { createTicket, once, runNow, streamWithLock, withLocks, withPermits, withTicket } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { faulty, sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

async function open(provider: LockProvider = memoryProvider()) {
  const events: string[] = [];
  const locks = await createLocks(provider, { on: { warning: ({ code }) => events.push(code) } });
  for (const name of ["lost", "released", "releaseFailed"] as const) locks.on(name, () => events.push(name));
  const evict = () => provider.forceRelease!("k").then(() => "paid");
  return { locks, events, evict };
}

/** An adapter that reports a miss however often and however late it is asked. */
function missing(missingAtRelease: MissingHold, release = async () => {}): LockProvider {
  return faulty({ claim: (_, make) => Object.assign(make(), { missingAtRelease, release }) });
}

const ticketFor = async (locks: Locks) => createTicket(await locks.acquire("k"), { ttl: 30_000 });
const calls: Record<string, (locks: Locks, task: () => Promise<string>) => Promise<unknown>> = {
  withLock: (locks, task) => locks.withLock("k", task),
  tryWithLock: (locks, task) => locks.tryWithLock("k", task),
  withLocks: (locks, task) => withLocks(locks, ["a", "k"], task),
  withPermits: (locks, task) => withPermits(locks, "k", { permits: 2, limit: 3 }, task),
  "a job that outlasts its tick": (locks, task) => once(locks, "k", { every: 1_000 }, () => sleep(1_100).then(task)),
  runNow: (locks, task) => runNow(locks, "k", task),
  withTicket: async (locks, task) => withTicket(locks, await ticketFor(locks), { retryTtl: 30_000 }, task),
};

test.each(Object.entries(calls))("%s rejects with the result if its release finds no hold", async (_, call) => {
  const { locks, evict } = await open();
  await expect(call(locks, evict)).rejects.toMatchObject({ code: "LOCK_LOST", key: "k", result: "paid" });
});

test.each(Object.entries(calls))("%s prefers the task's own error", async (_, call) => {
  const { locks, evict } = await open();
  await expect(call(locks, () => evict().then(() => Promise.reject(new Error("declined"))))).rejects.toThrow(
    "declined",
  );
});

test("a job that keeps its lock for the tick rejects if another run holds that lock", async () => {
  const { locks, events, evict } = await open();
  const overlap = () => evict().then(() => once(locks, "k", { every: 60_000 }, () => {}).then(() => "paid"));
  await expect(once(locks, "k", { every: 60_000 }, overlap)).rejects.toMatchObject({
    code: "LOCK_LOST",
    result: "paid",
  });
  expect(events).toEqual(["released", "lost"]);
});

test.each([{ mode: "shared" }, { limit: 2 }] as const)("a cooldown with %o may have company", async (options) => {
  const { locks, evict } = await open();
  const isKept = await locks.withLock("k", options, async (lock) => {
    await evict();
    await locks.acquire("k", { ...options, detached: true });
    return lock.expireIn(5_000);
  });
  expect(isKept).toBe(false);
});

test("the cooldown of a permit fails its task if a reader has taken the key", async () => {
  const { locks, evict } = await open();
  const running = locks.withLock("k", { limit: 2 }, async (lock) => {
    await evict();
    await locks.acquire("k", { mode: "shared", detached: true });
    await lock.expireIn(5_000);
  });
  await expect(running).rejects.toMatchObject({ code: "LOCK_LOST" });
});

test("a job that keeps its lock for the tick only emits the loss if nobody else holds it", async () => {
  const { locks, events, evict } = await open();
  expect(await once(locks, "k", { every: 60_000 }, evict)).toEqual({ result: "paid" });
  expect(events).toEqual(["lost"]);
});

test("a cooldown only emits the loss", async () => {
  const { locks, events, evict } = await open();
  const outcome = await locks.withLock("k", async (lock) => [
    await evict(),
    await lock.expireIn(5_000),
    lock.signal.aborted,
  ]);
  expect([outcome, events]).toEqual([["paid", false, false], ["lost"]]);
});

test.each([
  ["after the end of the lease", [async () => stall(600)]],
  ["that was repeated", [() => Promise.reject(new LockBackendError("cut", { retryable: true })), async () => {}]],
])("a refused cooldown %s proves nothing", async (_, requests) => {
  const { locks, events } = await open(faulty({ renew: () => requests.shift()!().then(() => false) }));
  const lock = await locks.acquire("k", { ttl: 500 });
  expect([await lock.expireIn(5_000), events, requests]).toEqual([false, ["releaseFailed"], []]);
});

test.each(["lock", "set"])("the signal of a %s aborts, and lost replaces released", async (kind) => {
  const { locks, events, evict } = await open();
  const held = await (kind === "lock" ? locks.acquire("k") : locks.acquireAll(["k"]));
  const { signal } = held;
  await evict();
  expect([await held.release(), await held.release()]).toEqual([false, false]);
  expect(signal.reason).toMatchObject({ code: "LOCK_LOST" });
  expect(events).toEqual(["lost"]);
});

test("a stream fails instead of ending", async () => {
  const { locks, evict } = await open();
  const stream = await streamWithLock(locks, "k", async function* () {
    yield await evict();
  });
  const reader = stream[Symbol.asyncIterator]();
  expect(await reader.next()).toMatchObject({ value: "paid" });
  await expect(reader.next()).rejects.toMatchObject({ code: "LOCK_LOST" });
});

test("erased data causes only a warning", async () => {
  const { locks, events } = await open(missing("erased"));
  expect(await locks.withLock("k", () => "reset")).toBe("reset");
  expect(events).toEqual(["LOCK_ERASED", "released"]);
});

test("withLock does not wait for a slow reply, so only the event follows", async () => {
  const { locks, events } = await open(missing("lost", () => sleep(1_500)));
  expect(await locks.withLock("k", () => "paid")).toBe("paid");
  await sleep(1_000);
  expect(events).toEqual(["lost"]);
});

test("a repeated release proves nothing", async () => {
  let requests = 0;
  const { locks, events } = await open(
    missing("lost", async () => {
      if (++requests === 1) throw new LockBackendError("the connection broke", { retryable: true });
    }),
  );
  await locks.withLock("k", () => {});
  expect(events).toEqual(["released"]);
});

test("a reply after the end of the lease proves nothing", async () => {
  const { locks, events } = await open(missing("lost", async () => stall(600)));
  await locks.withLock("k", { ttl: 500 }, () => {});
  expect(events).toEqual(["released"]);
});

test("a lock that returns to its ticket is not lost", async () => {
  const { locks, events } = await open();
  await expect(calls["withTicket"]!(locks, () => Promise.reject(new Error("again")))).rejects.toThrow("again");
  expect(events).toEqual(["released", "released"]);
});

test.each([
  [3, 1, true],
  [3, 2, false],
  [4, 1, true],
  [4, 2, false],
])("a quorum of %i that misses the hold on %i members releases with %s", async (size, misses, result) => {
  const members = Array.from({ length: size }, () => memoryProvider());
  const lock = await (await open(quorum(members))).locks.acquire("k");
  for (const member of members.slice(0, misses)) await member.forceRelease!("k");
  expect(await lock.release()).toBe(result);
});

test.each(["from", "to"] as const)("a migration reports a loss on its %s side", async (side) => {
  const sides = { from: memoryProvider(), to: memoryProvider() };
  const lock = await (await open(migrate({ ...sides, names: { from: "a", to: "b" } }))).locks.acquire("k");
  await sides[side].forceRelease!("k");
  expect(await lock.release()).toBe(false);
});

test("a quorum reports the loss although a local waiter's reservation has already found it", async () => {
  const provider = quorum([memoryProvider(), memoryProvider(), memoryProvider()]);
  const { locks, events, evict } = await open(provider);
  const handoff = { local: 2 };
  const lock = await locks.acquire("k", { handoff });
  await evict();
  await using rivals = await createLocks(provider);
  await using _ = await rivals.acquire("k");
  await expect(locks.acquire("k", { handoff, waitTimeout: 1_500 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  expect(await lock.release()).toBe(false);
  expect(events).toEqual(["lost"]);
});
