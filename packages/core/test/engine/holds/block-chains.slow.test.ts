// A virtual immediate would not end the turn of the event loop.
import { setImmediate } from "node:timers";
import { createLocks, type Lock } from "@dlock/core";
import { expect, test } from "vitest";
import { faulty, useVirtualTime } from "../../support.js";

useVirtualTime();

function heapUsed(): number {
  globalThis.gc!();
  return process.memoryUsage().heapUsed;
}

test("each lock of a large AsyncDisposableStack takes no more memory than the first ones", async () => {
  const locks = await createLocks("memory:");
  await using stack = new AsyncDisposableStack();
  const growth: number[] = [];
  for (let round = 0; round < 4; round++) {
    const before = heapUsed();
    for (let index = 0; index < 1_000; index++) stack.use(await locks.acquire(`k${round}:${index}`));
    growth.push(heapUsed() - before);
  }
  expect(growth.at(-1)).toBeLessThan(2 * growth[0]!);
});

test.each([0, 1, 10])("a loop that overlaps each block with %i earlier ones keeps none that ended", async (overlap) => {
  const locks = await createLocks("memory:");
  const stacks: AsyncDisposableStack[] = [];
  let early: WeakRef<Lock["signal"]> | undefined;
  for (let index = 0; index < 200; index++) {
    const stack = new AsyncDisposableStack();
    const { signal } = stack.use(await locks.acquire(`k${index}`));
    if (index === 50) early = new WeakRef(signal);
    if (stacks.push(stack) > overlap) await stacks.shift()?.disposeAsync();
  }
  // A WeakRef keeps its target until the end of the current turn.
  await new Promise((resolve) => setImmediate(resolve));
  globalThis.gc!();
  expect(early?.deref()).toBeUndefined();
});

test("a block that calls close does not wait for the outer ones, although blocks between them have ended", async () => {
  const locks = await createLocks(faulty({}));
  await using stack = new AsyncDisposableStack();
  for (let index = 0; index < 20; index++) {
    const lock = stack.use(await locks.acquire(`k${index}`));
    if (index % 3 > 0) await lock.release();
  }
  const startedAt = performance.now();
  await locks.close();
  expect(performance.now() - startedAt).toBeLessThan(1_000);
});
