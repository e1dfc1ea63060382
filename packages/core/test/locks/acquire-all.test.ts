import { type AcquireOptions, createLocks, LockLostError, LockTimeoutError } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { striped } from "@dlock/core/recipes";
import { expect, test } from "vitest";
import { faulty, sleep, until, useVirtualTime } from "../support.js";

useVirtualTime();

test("acquires keys in a consistent order, without duplicates, and releases all of them", async () => {
  const locks = await createLocks("memory:");
  const set = await locks.acquireAll(["b", "a", "c", "a"]);
  expect(set.locks.map(({ key }) => key)).toEqual(["a", "b", "c"]);
  set.throwIfLost(100);
  expect(await set.release()).toBe(true);
  expect(await set.release()).toBe(true);
  for (const key of ["a", "b", "c"]) expect((await locks.inspect(key)).holders).toEqual([]);
});

test("invalid options are rejected as in acquire", async () => {
  const locks = await createLocks("memory:");
  for (const bad of [null, 7, "ttl", true, () => {}, Symbol("x")]) {
    const options = bad as unknown as AcquireOptions;
    for (const call of [
      locks.acquire("a", options),
      locks.acquireAll(["a", "b"], options),
      striped(locks, "a", 1).withAnyStripe(options, () => {}),
    ]) {
      await expect(call).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "options" });
    }
  }
  expect((await locks.inspect("a")).holders).toEqual([]);
});

test("two callers that list the same keys in opposite orders never deadlock", async () => {
  const store = memoryStore();
  const peers = await Promise.all([1, 2].map(() => createLocks(memoryProvider({ store }))));
  let inside = 0;
  await Promise.all(
    peers.map(async (locks, index) => {
      for (let round = 0; round < 50; round++) {
        const set = await locks.acquireAll(index === 0 ? ["x", "y"] : ["y", "x"], { waitTimeout: 5_000 });
        inside += 1;
        expect(inside).toBe(1);
        await new Promise(setImmediate);
        inside -= 1;
        await set.release();
      }
    }),
  );
});

test("all or nothing: a key that stays busy is named, with the time of the whole call, and nothing is kept", async () => {
  const locks = await createLocks("memory:");
  const busy = await locks.acquire("b");
  const error = await locks.acquireAll(["c", "a", "b"], { waitTimeout: 60 }).catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(LockTimeoutError);
  expect(error).toMatchObject({ key: "b", waitTimeout: 60 });
  await expect(locks.acquireAll(["a", "b"], { waitTimeout: 0 })).rejects.toMatchObject({ key: "b", waitTimeout: 0 });
  const aborter = new AbortController();
  const waiting = locks.acquireAll(["a", "b"], { signal: aborter.signal });
  await until(async () => (await locks.inspect("b")).waiters.length === 1);
  aborter.abort("enough");
  await expect(waiting).rejects.toBe("enough");
  for (const key of ["a", "c"]) expect(await (await locks.tryAcquire(key))?.release()).toBe(true);
  await busy.release();
});

test("one deadline for all: the second key has the time that the first one left", async () => {
  const locks = await createLocks("memory:");
  const [a, b] = await Promise.all([locks.acquire("a"), locks.acquire("b")]);
  const start = performance.now();
  const waiting = locks.acquireAll(["a", "b"], { waitTimeout: 300 });
  setTimeout(() => void a.release(), 200);
  await expect(waiting).rejects.toMatchObject({ key: "b", waitTimeout: 300 });
  expect(performance.now() - start).toBeLessThan(310);
  await b.release();
});

test("without its own deadline, it uses the default of the locks", async () => {
  const locks = await createLocks("memory:", { waitTimeout: 30 });
  const busy = await locks.acquire("b");
  for (const options of [undefined, {}, { waitTimeout: undefined }]) {
    await expect(locks.acquireAll(["a", "b"], options)).rejects.toMatchObject({ key: "b", waitTimeout: 30 });
  }
  await busy.release();
});

test("the locks that it holds are renewed while it waits for the others", async () => {
  const locks = await createLocks("memory:");
  const busy = await locks.acquire("b");
  const waiting = locks.acquireAll(["a", "b"], { ttl: 300 });
  await until(async () => (await locks.inspect("b")).waiters.length === 1);
  const { fencingToken } = (await locks.inspect("a")).holders[0]!;
  await sleep(700);
  await busy.release();
  const set = await waiting;
  expect(set.locks[0]?.fencingToken).toBe(fencingToken);
  await set.release();
});

test("a lock that is lost while it waits is taken again", async () => {
  const provider = memoryProvider();
  const locks = await createLocks(provider);
  const busy = await locks.acquire("b");
  const waiting = locks.acquireAll(["a", "b"], { ttl: 60 });
  await until(async () => (await locks.inspect("b")).waiters.length === 1);
  const { fencingToken } = (await locks.inspect("a")).holders[0]!;
  await provider.forceRelease!("a");
  await sleep(60);
  await busy.release();
  const set = await waiting;
  set.throwIfLost();
  expect(set.locks[0]?.fencingToken).toBeGreaterThan(fencingToken);
  await set.release();
});

test("the first lost lock loses the set, and a released set is not notified of losses", async () => {
  const provider = faulty({ renew: () => Promise.resolve(false) });
  const locks = await createLocks(provider);
  const set = await locks.acquireAll(["a", "b"], { ttl: 60 });
  await until(() => set.signal.aborted);
  expect(set.signal.reason).toBeInstanceOf(LockLostError);
  expect(() => set.throwIfLost()).toThrow(LockLostError);
  expect(await set.release()).toBe(false);
  const quiet = await createLocks("memory:");
  const released = await quiet.acquireAll(["a"], { ttl: 30, autoRenew: false });
  await released.release();
  await sleep(60);
  expect(released.signal.aborted).toBe(false);
});

test("an empty list of keys gives an empty set, but the options, the signal and the locks are still checked", async () => {
  const locks = await createLocks("memory:");
  const set = await locks.acquireAll([]);
  set.throwIfLost();
  expect([set.locks, set.signal.aborted, await set.release()]).toEqual([[], false, true]);
  await expect(locks.acquireAll([], { ttl: -1 })).rejects.toMatchObject({ field: "ttl" });
  await expect(locks.acquireAll([], { signal: AbortSignal.abort("stopped") })).rejects.toBe("stopped");
  await locks.close();
  await expect(locks.acquireAll([])).rejects.toMatchObject({ code: "LOCK_CLOSED" });
});

test.each([["a"], [[1]], [["a", 1]], [undefined]] as const)("%j is rejected as an array of keys", async (keys) => {
  const locks = await createLocks("memory:");
  await expect(locks.acquireAll(keys as never)).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "keys" });
  await expect(locks.acquireAll(["a", ""])).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "key" });
});

test("keys on different backends are one set, in the order of the keys, all or nothing", async () => {
  const [fast, safe] = [1, 2].map(() => `memory:${crypto.randomUUID()}`) as [string, string];
  const locks = await createLocks({ backends: { fast, safe }, default: "fast", routes: { "pay:*": "safe" } });
  const [onFast, onSafe] = await Promise.all([createLocks(fast), createLocks(safe)]);
  const holders = async () =>
    Promise.all([onFast.inspect("order:1"), onSafe.inspect("pay:1"), onFast.inspect("stock:1")]).then((all) =>
      all.map((status) => status.holders.length),
    );
  const keys = ["stock:1", "pay:1", "order:1"];
  const set = await locks.acquireAll(keys);
  expect(set.locks.map(({ key }) => key)).toEqual(["order:1", "pay:1", "stock:1"]);
  expect(await holders()).toEqual([1, 1, 1]);
  await set.release();
  const busy = await onSafe.acquire("pay:1");
  await expect(locks.acquireAll(keys, { waitTimeout: 30 })).rejects.toMatchObject({ key: "pay:1" });
  expect(await holders()).toEqual([0, 1, 0]);
  await busy.release();
});

/** A backend whose answer to each request for a lock takes so many ms. */
const slow = (ms: number) =>
  faulty({
    tryAcquire: async (send) => {
      await sleep(ms);
      return send();
    },
  });

test("locks that are not renewed last until the last one is acquired, however many there are", async () => {
  const locks = await createLocks(slow(10));
  const keys = Array.from({ length: 50 }, (_, n) => `k${n}`);
  const set = await locks.acquireAll(keys, { ttl: 100, autoRenew: false });
  expect(set.locks).toHaveLength(50);
  set.throwIfLost(40);
});

test("a maxHold that expires before the last lock is acquired fails the call", async () => {
  const locks = await createLocks(slow(10));
  const keys = Array.from({ length: 50 }, (_, n) => `k${n}`);
  await expect(locks.acquireAll(keys, { ttl: 100, maxHold: 200 })).rejects.toBeInstanceOf(LockLostError);
  for (const key of keys) expect((await locks.inspect(key)).holders).toEqual([]);
});

test("a lock that ended for another reason than maxHold is taken again", async () => {
  const store = memoryStore();
  const [locks, other] = await Promise.all([1, 2].map(() => createLocks(memoryProvider({ store }))));
  const busy = await other?.acquire("b");
  const all = locks?.acquireAll(["a", "b"], { ttl: 150, maxHold: 3_600_000 });
  await until(async () => (await locks?.inspect("b"))?.waiters.length === 1);
  await memoryProvider({ store }).forceRelease?.("a");
  await sleep(500);
  await busy?.release();
  (await all)?.throwIfLost();
});

test("the release of a set resolves with false when one of its locks was lost", async () => {
  const locks = await createLocks("memory:");
  const set = await locks.acquireAll(["a", "b"]);
  await locks.forceRelease("a", { any: true, grace: 0 });
  expect(await set.release()).toBe(false);
});

test("more than 100,000 keys are refused", async () => {
  const locks = await createLocks("memory:");
  // The holes keep the list cheap.
  const keys = Object.assign(["a"], { length: 100_001 });
  Object.defineProperty(keys, 0, { get: () => expect.fail("a key was read") });
  await expect(locks.acquireAll(keys)).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "keys" });
});

test("with a waitTimeout of 0, every key gets one attempt, however slow the backend is", async () => {
  const locks = await createLocks(slow(500));
  expect((await locks.acquireAll(["a", "b"], { waitTimeout: 0 })).locks).toHaveLength(2);
});

test("a timeout names the busy key with its prefix, and its holder", async () => {
  const locks = await createLocks("memory:", { prefix: "eu:" });
  await locks.acquire("b", { owner: "batch" });
  const call = locks.acquireAll(["a", "b"], { waitTimeout: 100 });
  await expect(call).rejects.toMatchObject({ key: "eu:b", holder: "batch" });
});

test("locks that are not renewed are extended only when half of their ttl has passed", async () => {
  const locks = await createLocks(slow(300));
  const set = await locks.acquireAll(["a", "b", "c", "d"], { ttl: 1_600, autoRenew: false });
  const statuses = await Promise.all(set.locks.map(({ key }) => locks.inspect(key)));
  expect(statuses.map(({ holders }) => holders[0]?.expiresIn)).toEqual([1_300, 1_600, 1_300, 1_600]);
});

test.for(["a", "b"])("the loss of %s during the wait for the last key makes it start again", async (key) => {
  const provider = memoryProvider();
  const locks = await createLocks(provider);
  void locks.withLock("c", () => sleep(15_000));
  setTimeout(() => void provider.forceRelease!(key), 100);
  const set = await locks.acquireAll(["a", "b", "c"], { waitTimeout: 20_000 });
  expect(set.signal.aborted).toBe(false);
});

test("two sets of shared locks can hold the same keys", async () => {
  const locks = await createLocks("memory:");
  await Promise.all([1, 2].map(() => locks.acquireAll(["a", "b"], { mode: "shared", waitTimeout: 100 })));
  for (const key of ["a", "b"]) expect((await locks.inspect(key)).holders).toHaveLength(2);
});
