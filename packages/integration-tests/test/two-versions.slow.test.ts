import { createLocks, type Locks } from "@dlock/core";
import * as recipes from "@dlock/core/recipes";
import { released } from "@dlock/testbed";
import { describe, expect, test, vi } from "vitest";

const old = released()?.("@dlock/core") as typeof import("@dlock/core") | undefined;

describe.runIf(old)("in a process that also has the latest release", () => {
  test("the locks of both versions exclude each other", async () => {
    await using theirs = await old!.createLocks("memory:two-versions");
    await using ours = await createLocks("memory:two-versions");
    expect(await theirs.withLock("key", () => ours.tryAcquire("key"))).toBeUndefined();
    expect(await ours.withLock("key", () => theirs.tryAcquire("key"))).toBeUndefined();
  });

  const task = vi.fn();
  test.each<[string, (locks: Locks) => unknown]>([
    ["once", (locks) => recipes.once(locks, "key", { every: 60_000 }, task)],
    ["runNow", (locks) => recipes.runNow(locks, "key", task)],
    ["leader", (locks) => recipes.leader(locks, "key")],
    ["withLocks", (locks) => recipes.withLocks(locks, ["key", "other"], task)],
    ["withPermits", (locks) => recipes.withPermits(locks, "key", { limit: 3, permits: 2 }, task)],
    ["acquireById", (locks) => recipes.acquireById(locks, "key", "id", { ttl: 5_000 })],
    ["createTicket", (locks) => locks.withLock("key", (lock) => recipes.createTicket(lock, { ttl: 5_000 }))],
    ["wantedSignal", (locks) => locks.withLock("key", (lock) => recipes.wantedSignal(lock))],
  ])("%s refuses the other version's locks, and leaves the key free", async (_, call) => {
    await using locks = await old!.createLocks("memory:");
    await expect(async () => call(locks)).rejects.toMatchObject({
      code: "LOCK_CONFIG",
      message: expect.stringMatching(/two copies.*serverExternalPackages/),
    });
    expect(task).not.toHaveBeenCalled();
    expect((await locks.inspect("key")).holders).toEqual([]);
  });

  test("a job refuses a wrapper around them too", async () => {
    await using locks = await old!.createLocks("memory:");
    const wrapper = { on: locks.on.bind(locks), tryWithLock: locks.tryWithLock.bind(locks) } as Locks;
    await expect(recipes.once(wrapper, "key", { every: 60_000 }, task)).rejects.toThrow("two copies");
    expect(task).not.toHaveBeenCalled();
  });

  test("a recipe that needs no internals works on them", async () => {
    await using locks = await old!.createLocks("memory:");
    expect(await recipes.striped(locks, "stock", 2).withAnyStripe(() => "ran")).toBe("ran");
  });

  test("a test double is not taken for them", async () => {
    const double = { acquireAll: async () => ({ locks: [], release: async () => true }) } as unknown as Locks;
    expect(await recipes.withLocks(double, ["key"], () => "ran")).toBe("ran");
  });
});
