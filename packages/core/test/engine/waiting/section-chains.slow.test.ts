// Thousands of virtual immediates would take seconds.
import { setImmediate } from "node:timers";
import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";
import { until, useVirtualTime } from "../../support.js";

useVirtualTime();

test("a section that starts its successor does not keep its predecessors", async () => {
  const locks = await createLocks("memory:");
  const heap: number[] = [];
  for (let round = 0; round < 4; round++) {
    await new Promise<void>((resolve) => {
      let left = 3_000;
      const next = () =>
        void locks.withLock(`k${left}`, async () => {
          if (left-- === 0) resolve();
          else setImmediate(next);
        });
      next();
    });
    globalThis.gc!();
    heap.push(process.memoryUsage().heapUsed);
  }
  expect(heap.at(-1)! - heap[1]!).toBeLessThan(1_500_000);
});

test.each(["when it is over", "while it runs"])(
  "a section that is started in another one, %s, keeps none of those before it in memory",
  async (when) => {
    const locks = await createLocks("memory:");
    const heap: number[] = [];
    await new Promise<void>((resolve) => {
      const start = (run: number) =>
        new Promise<void>((begun) => {
          void locks.withLock(`k${run % 3}`, async () => {
            begun();
            if (run % 3_000 === 0) {
              globalThis.gc!();
              heap.push(process.memoryUsage().heapUsed);
            }
            if (run === 12_000) resolve();
            else if (when === "while it runs") await start(run + 1);
            else setImmediate(() => void start(run + 1));
          });
        });
      void start(1);
    });
    expect(heap.at(-1)! - heap[0]!).toBeLessThan(3_000_000);
  },
);

test("reentrant: a section that starts its successor, again and again, leaves the key free in the end", async () => {
  const locks = await createLocks("memory:");
  await new Promise<void>((resolve, reject) => {
    let left = 30_000;
    const next = (): void => {
      const section = locks.withLock("k", { reentrant: true }, async () => {
        await Promise.resolve();
        if (--left > 0) next();
        else resolve();
      });
      section.catch(reject);
    };
    next();
  });
  await until(async () => (await locks.inspect("k")).holders.length === 0);
});
