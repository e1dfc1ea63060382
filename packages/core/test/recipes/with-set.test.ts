import { type AcquireOptions, createLocks, type Locks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { type SetTask, withLocks, withPermits } from "@dlock/core/recipes";
import { describe, expect, test, vi } from "vitest";
import { faulty, sleep, stall, useVirtualTime } from "../support.js";

useVirtualTime();

describe.for<[string, (locks: Locks, task: SetTask<unknown>) => Promise<unknown>]>([
  ["withLocks", (locks, task) => withLocks(locks, ["b", "a"], task)],
  ["withPermits", (locks, task) => withPermits(locks, "a", { permits: 2, limit: 2 }, task)],
])("%s", ([, run]) => {
  test("settles like its task, and releases everything", async () => {
    await using locks = await createLocks("memory:");
    expect(await run(locks, (set) => set.locks.length)).toBe(2);
    expect(await run(locks, (set) => set.release())).toBe(true);
    await expect(run(locks, () => Promise.reject(new Error("boom")))).rejects.toThrow("boom");
    await expect(run(locks, Promise.resolve() as never)).rejects.toThrow("got a promise");
    for await (const { key } of locks.list()) expect.unreachable(`${key} is left behind`);
  });

  test("rejects with the result if a lock expired during the task", async () => {
    await using locks = await createLocks("memory:");
    const late = run(locks, () => {
      stall(60_000);
      return "late";
    });
    await expect(late).rejects.toMatchObject({ code: "LOCK_LOST", result: "late" });
  });

  test("rejects a nested call instead of deadlocking, also while a rival waits", async () => {
    await using locks = await createLocks("memory:", { waitTimeout: 5_000 });
    const nested = run(locks, () => sleep(100).then(() => run(locks, () => {})));
    const rival = run(locks, () => "ran");
    await expect(nested).rejects.toMatchObject({ code: "LOCK_REENTRY" });
    expect(await rival).toBe("ran");
  });
});

test("the wait for a later key neither shortens the task's maxHold nor looks like a deadlock", async () => {
  const warnings: object[] = [];
  await using locks = await createLocks("memory:", { on: { warning: (notice) => warnings.push(notice) } });
  void locks.withLock("set:b", () => sleep(5_500));
  const both = withLocks(locks, ["set:a", "set:b"], { ttl: 3_000, maxHold: 6_000 }, () => sleep(6_000));
  await Promise.all([both, locks.withLock("set:a", () => {})]);
  expect(warnings).toEqual([]);
});

test("a nested withPermits does not recommend reentrant, which it rejects", async () => {
  await using locks = await createLocks("memory:");
  const options = { permits: 2, limit: 3 };
  const nested = withPermits(locks, "a", options, () => withPermits(locks, "a", options, () => {}));
  await expect(nested).rejects.toThrow("Take all permits in the outer call");
});

test("withLocks says that numeric ids must be strings", async () => {
  await using locks = await createLocks("memory:");
  await expect(withLocks(locks, [7, 9] as never, () => {})).rejects.toThrow("each of them a string");
});

type WithThree = (locks: Locks, options: AcquireOptions, task: SetTask<unknown>) => Promise<unknown>;

describe.for<[string, WithThree]>([
  ["three keys", (locks, options, task) => withLocks(locks, ["a", "b", "c"], options, task)],
  ["three permits", (locks, options, task) => withPermits(locks, "a", { ...options, permits: 3, limit: 3 }, task)],
  [
    "three permits that are taken without waiting",
    (locks, options, task) => withPermits(locks, "a", { ...options, permits: 3, limit: 3, waitTimeout: 0 }, task),
  ],
])("a set of %s", ([, run]) => {
  test.for([0, 1, 2])("is lost with its member %i alone, and still releases the others", async (index) => {
    const provider = memoryProvider();
    await using locks = await createLocks(provider);
    const running = run(locks, {}, async (set) => {
      const { key, fencingToken, signal } = set.locks[index]!;
      await provider.evict!(key, fencingToken);
      await sleep(11_000);
      expect(set.signal.aborted).toBe(true);
      expect(set.signal.reason).toBe(signal.reason);
      expect(() => set.throwIfLost()).toThrow(signal.reason as Error);
      return set.release();
    });
    await expect(running).rejects.toMatchObject({ code: "LOCK_LOST", result: false });
    for await (const { key } of locks.list()) expect.unreachable(`${key} is left behind`);
  });

  test("gives every member the owner and the whole ttl, and renews none with autoRenew: false", async () => {
    await using locks = await createLocks("memory:");
    const running = run(locks, { ttl: 3_600_000, owner: "batch", autoRenew: false }, async (set) => {
      await sleep(3_000_000);
      expect(() => set.throwIfLost(600_001)).toThrow();
      const found = [];
      for await (const { holders } of locks.list()) found.push(...holders);
      return found;
    });
    expect(await running).toMatchObject([1, 2, 3].map(() => ({ owner: "batch", expiresIn: 600_000 })));
  });

  test("renews every member until maxHold", async () => {
    await using locks = await createLocks("memory:");
    const running = run(locks, { ttl: 3_000, maxHold: 6_000 }, async (set) => {
      await sleep(6_000);
      set.throwIfLost();
      await sleep(3_000);
      return set.locks.map(({ signal }) => signal.aborted);
    });
    await expect(running).rejects.toMatchObject({ result: [true, true, true] });
  });

  test("gives up at its own backendTimeout", async () => {
    const locks = await createLocks(faulty({ tryAcquire: (send) => sleep(2_000).then(send) }));
    const startedAt = performance.now();
    await expect(run(locks, { backendTimeout: 300 }, () => {})).rejects.toMatchObject({ code: "LOCK_BACKEND" });
    expect(performance.now() - startedAt).toBeLessThan(2_000);
  });
});

test.for(["a", "b", "c"])("the task of withLocks can re-enter its key %s", async (key) => {
  await using locks = await createLocks("memory:");
  const task = () => locks.tryWithLock(key, { reentrant: true }, () => "ran");
  expect(await withLocks(locks, ["a", "b", "c"], task)).toEqual({ result: "ran" });
});

test("withLocks does not start its task if a lock has expired by then", async () => {
  await using locks = await createLocks("memory:");
  const paused = { acquireAll: (keys) => locks.acquireAll(keys).finally(() => stall(60_000)) } as Locks;
  const task = vi.fn();
  await expect(withLocks(paused, ["a", "b"], task)).rejects.toMatchObject({ code: "LOCK_LOST" });
  expect(task).not.toHaveBeenCalled();
});

test("withLocks accepts a mock of Locks", async () => {
  const set = { locks: [{ certainFor: () => 1_000 }], release: vi.fn(async () => true) };
  expect(await withLocks({ acquireAll: async () => set } as unknown as Locks, ["a"], () => "ran")).toBe("ran");
  expect(set.release).toHaveBeenCalledOnce();
});
