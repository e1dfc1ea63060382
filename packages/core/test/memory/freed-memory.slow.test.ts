import { createLocks } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { until } from "../support.js";

test("the memory of many rounds is freed again", async () => {
  const store = memoryStore();
  const locks = await createLocks(memoryProvider({ store }));
  const { signal } = new AbortController();
  const heap: number[] = [];
  for (let round = 0; round < 8; round++) {
    for (let i = 0; i < 1_000; i++) await locks.withLock(`key ${round} ${i}`, { signal }, () => {});
    await Promise.all(
      Array.from({ length: 250 }, () => locks.withLock("busy", { signal, waitTimeout: 60_000 }, () => {})),
    );
    await locks.withLock("held", () =>
      Promise.all(
        Array.from({ length: 150 }, () =>
          locks
            .prefixed("x")
            .tryAcquire("y", { signal })
            .then((lock) => lock?.release()),
        ),
      ),
    );
    await until(() => store.size === 0);
    globalThis.gc!();
    heap.push(process.memoryUsage().heapUsed);
  }
  // The first rounds warm up caches and compiled code. What each of the 7 000 calls after them may leave is a hundred bytes.
  const grown = heap.at(-1)! - heap[2]!;
  expect(grown).toBeLessThan(750_000);
});
