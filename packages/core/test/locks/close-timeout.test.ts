import { createLocks, type LockProvider } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { faulty, never, useVirtualTime } from "../support.js";

useVirtualTime();

async function holdLock(provider: LockProvider) {
  const warnings: string[] = [];
  const locks = await createLocks(provider, { on: { warning: ({ code, key }) => warnings.push(`${code} ${key}`) } });
  await locks.acquire("k");
  return { locks, warnings, startedAt: performance.now() };
}

test("close resolves at its time limit, and reports the lock that it could not release", async () => {
  const { locks, warnings, startedAt } = await holdLock(faulty({ release: never }));
  await locks.close({ grace: 1_000, timeout: 1_500 });
  expect(performance.now() - startedAt).toBe(1_500);
  expect(warnings).toEqual(["NOT_RELEASED k"]);
});

test("a second close can set the time limit of the first", async () => {
  const { locks, startedAt } = await holdLock(faulty({ release: never }));
  await Promise.all([locks.close({ grace: 20_000 }), locks.close({ timeout: 200 })]);
  expect(performance.now() - startedAt).toBe(200);
});

test("close does not wait for its time limit if the backend answers", async () => {
  const { locks, warnings, startedAt } = await holdLock(memoryProvider());
  await locks.close({ grace: 100, timeout: 5_000 });
  expect(performance.now() - startedAt).toBe(100);
  expect(warnings).toEqual([]);
});

test.for([0, 100, Number.NaN, "1s"])("with a grace of 100, a timeout of %s is rejected", async (timeout) => {
  await using locks = await createLocks("memory:");
  await expect(locks.close({ grace: 100, timeout: timeout as number })).rejects.toMatchObject({ field: "timeout" });
  expect(await locks.tryAcquire("k")).toBeDefined();
});
