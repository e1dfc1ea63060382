import { createLocks, type Locks } from "@dlock/core";
import { type SetTask, withLocks, withPermits } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { sleep, stall, useOwnTime } from "../support.js";

useOwnTime();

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
