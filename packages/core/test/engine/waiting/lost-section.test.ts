import { createLocks, type Lock, type Locks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { streamWithLock, striped, withLocks } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { faulty, sleep, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

const reentrant = { reentrant: true } as const;
const short = { ttl: 1_000 };
const key = "k#0/1";

/** Resolves with the code of the call's error, or with "granted". */
const outcomeOf = (call: Promise<unknown>) =>
  call.then(
    () => "granted",
    (error) => error.code,
  );

/** Runs `work` in a task whose lease has run out in a stall, and resolves with its result. */
async function afterLoss<Result>(locks: Locks, work: (lock: Lock) => Promise<Result>): Promise<Result> {
  const call = locks.withLock(key, short, (lock) => (stall(2_000), work(lock)));
  return call.then(
    () => expect.unreachable("the lock was not lost"),
    (error) => ("result" in error ? error.result : Promise.reject(error)),
  );
}

test.each<[string, (locks: Locks) => Promise<unknown>]>([
  ["withLock", (locks) => locks.withLock(key, reentrant, () => {})],
  ["tryWithLock", (locks) => locks.tryWithLock(key, reentrant, () => {})],
  ["acquire", (locks) => locks.acquire(key, reentrant)],
  ["tryAcquire", (locks) => locks.tryAcquire(key, reentrant)],
  ["a reader", (locks) => locks.acquire(key, { ...reentrant, mode: "shared" })],
  ["a prefixed view", (locks) => locks.prefixed("k").acquire("#0/1", reentrant)],
  ["acquireAll", (locks) => locks.acquireAll(["a", key], reentrant)],
  ["withLocks", (locks) => withLocks(locks, ["a", key], reentrant, () => {})],
  ["streamWithLock", (locks) => streamWithLock(locks, key, reentrant, async function* () {})],
  ["a stripe", (locks) => striped(locks, "k", 1).withLock("x", reentrant, () => {})],
  ["any stripe", (locks) => striped(locks, "k", 1).withAnyStripe(reentrant, () => {})],
])("after a loss, %s with reentrant rejects without a request", async (_, call) => {
  const provider = faulty({});
  await using locks = await createLocks(provider);
  expect(await afterLoss(locks, () => outcomeOf(call(locks)))).toBe("LOCK_LOST");
  expect(provider.claims).toHaveLength(1);
});

test.each(["before", "after"])("the loss is found through sections that begin %s it", async (when) => {
  await using locks = await createLocks("memory:");
  let outcome: unknown;
  const call = locks.withLock(key, short, async () => {
    if (when === "after") stall(2_000);
    await withLocks(locks, ["a", "b"], () =>
      locks.withLock("c", async () => {
        if (when === "before") stall(2_000);
        await locks.withLock("d", async () => (outcome = await outcomeOf(locks.acquire(key, reentrant))));
      }),
    );
  });
  await expect(call).rejects.toMatchObject({ code: "LOCK_LOST" });
  expect(outcome).toBe("LOCK_LOST");
});

test.each<[string, (locks: Locks, lock: Lock) => Promise<unknown>]>([
  ["without reentrant", (locks) => locks.withLock(key, () => {})],
  ["with detached", (locks) => locks.withLock(key, { detached: true }, () => {})],
  ["after a release", (locks, lock) => lock.release().then(() => locks.withLock(key, reentrant, () => {}))],
  ["inside a new lock", (locks) => locks.withLock(key, () => locks.withLock(key, reentrant, () => {}))],
  ["for another key", (locks) => locks.withLock("other", reentrant, () => {})],
])("after a loss, a call %s gets a lock", async (_, call) => {
  await using locks = await createLocks("memory:");
  expect(await afterLoss(locks, (lock) => outcomeOf(call(locks, lock)))).toBe("granted");
});

test("work that outlives a task that lost its lock takes a lock of its own", async () => {
  await using locks = await createLocks("memory:");
  const { later } = await afterLoss(locks, async () => ({
    later: sleep(100).then(() => outcomeOf(locks.withLock(key, reentrant, () => {}))),
  }));
  expect(await later).toBe("granted");
});

test("a nested task cannot take the key again by releasing only its own lock", async () => {
  await using locks = await createLocks("memory:");
  let outcome: unknown;
  const call = locks.withLock(key, short, () =>
    locks.withLock(key, reentrant, async (nested) => {
      stall(2_000);
      await nested.release();
      outcome = await outcomeOf(locks.acquire(key, reentrant));
    }),
  );
  await expect(call).rejects.toMatchObject({ code: "LOCK_LOST" });
  expect(outcome).toBe("LOCK_LOST");
});

test("the error is the call's own, unless the call has the lock's signal", async () => {
  await using locks = await createLocks("memory:");
  const [own, shared, reason] = await afterLoss(locks, async ({ signal }) => [
    await locks.acquire(key, reentrant).catch((error) => error),
    await locks.acquire(key, { ...reentrant, signal }).catch((error) => error),
    signal.reason,
  ]);
  expect(own.cause).toBe(reason);
  expect(shared).toBe(reason);
});

test("after close, the error is LOCK_CLOSED", async () => {
  const locks = await createLocks("memory:");
  const outcomes = await afterLoss(locks, async () => {
    await locks.close();
    return Promise.all([locks.acquire(key, reentrant), locks.acquireAll([key], reentrant)].map(outcomeOf));
  });
  expect(outcomes).toEqual(["LOCK_CLOSED", "LOCK_CLOSED"]);
});

test.each<[string, (locks: Locks) => Promise<unknown>]>([
  ["behind another nested call", (locks) => locks.acquire(key, reentrant).then(() => locks.acquire(key, reentrant))],
  ["for an earlier key of its set", (locks) => locks.acquireAll(["a", key], reentrant)],
  ["for a later key of its set", (locks) => locks.acquireAll([key, "z"], reentrant)],
])("a nested call that waits %s rejects as soon as the signal aborts", async (_, wait) => {
  const provider = memoryProvider();
  await using locks = await createLocks(provider, { waitTimeout: 60_000 });
  await using rival = await createLocks(provider);
  await rival.acquireAll(["a", "z"]);
  const rejected = Promise.withResolvers<[unknown, number]>();
  const call = locks.withLock(key, async ({ signal }) => {
    let abortedAt = 0;
    signal.addEventListener("abort", () => (abortedAt = performance.now()));
    rejected.resolve([await outcomeOf(wait(locks)), performance.now() - abortedAt]);
  });
  call.catch(() => {});
  await sleep(100);
  await rival.forceRelease(key, { any: true });
  expect(await rejected.promise).toEqual(["LOCK_LOST", 0]);
});

test("the caller's signal still ends the wait of a reentrant set", async () => {
  await using locks = await createLocks("memory:");
  await locks.acquire("z");
  const stop = new AbortController();
  setTimeout(() => stop.abort("stopped"), 100);
  const call = locks.withLock(key, () => locks.acquireAll([key, "z"], { ...reentrant, signal: stop.signal }));
  await expect(call).rejects.toBe("stopped");
});
