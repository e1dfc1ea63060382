import { EventEmitter, on } from "node:events";
import { createLocks, type Locks } from "@dlock/core";
import { once, withLocks, withPermits } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { useVirtualTime } from "../support.js";

useVirtualTime();

/** TypeScript builds a generator for an old target in this way. */
function transpiled(): object {
  return Object.fromEntries(["next", "throw", "return"].map((name) => [name, () => ({ done: true })]));
}

describe.each<[string, (locks: Locks, task: () => unknown) => Promise<unknown>]>([
  ["withLock", (locks, task) => locks.withLock("k", task)],
  ["tryWithLock", (locks, task) => locks.tryWithLock("k", task)],
  ["withLocks", (locks, task) => withLocks(locks, ["k", "l"], task)],
  ["withPermits", (locks, task) => withPermits(locks, "k", { permits: 2, limit: 2 }, task)],
  ["once", (locks, task) => once(locks, "k", { atLeast: 0 }, task)],
])("%s", (_, run) => {
  test("rejects a generator, and releases", async () => {
    await using locks = await createLocks("memory:");
    for (const task of [async function* () {}, function* () {}, transpiled]) {
      await expect(run(locks, task)).rejects.toMatchObject({
        code: "LOCK_CONFIG",
        message: expect.stringMatching(/"k".*streamWithLock/),
      });
    }
    expect((await locks.inspect("k")).holders).toEqual([]);
  });

  test("accepts results that run none of the task's code", async () => {
    await using locks = await createLocks("memory:");
    const strict = new Proxy({}, { has: () => expect.unreachable() });
    const iterators = [[1].values(), on(new EventEmitter(), "event"), { next() {}, throw() {} }];
    for (const result of [new Response("done"), { next: 2 }, null, strict, { rows: transpiled() }, ...iterators]) {
      await expect(run(locks, () => result).then(() => "accepted")).resolves.toBe("accepted");
    }
  });
});

test("a job that returns a generator has failed, so retryFailed frees its tick", async () => {
  await using locks = await createLocks("memory:");
  const options = { every: 60_000, retryFailed: true };
  await expect(once(locks, "k", options, function* () {})).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  expect(await once(locks, "k", options, () => "ran")).toEqual({ result: "ran" });
});
