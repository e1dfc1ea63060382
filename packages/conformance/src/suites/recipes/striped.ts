import assert from "node:assert/strict";
import { nextStripe, striped, type Striped } from "@dlock/core/recipes";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { sleep } from "../../time/clock.js";

const stripes = 3;

/** Tests of the `striped` recipe. */
export const stripedLocks: readonly ConformanceTest[] = [
  {
    id: "striped/side-by-side",
    title: "one critical section runs under each stripe concurrently, and every item is sold exactly once",
    async run(context) {
      const key = context.key();
      const stock = Array.from({ length: stripes }, () => 3);
      const busy = new Set<number>();
      let [maxConcurrent, sold] = [0, 0];
      const sell = async (counter: Striped): Promise<void> => {
        for (let round = 0; ; round++) {
          const stripe = await context.retryTransientErrors(() =>
            counter.withAnyStripe(async (lock, part) => {
              assert.ok(!busy.has(part), "two sections run under one stripe");
              busy.add(part);
              maxConcurrent = Math.max(maxConcurrent, busy.size);
              // The first holders stay until all stripes are in use. A timeout is ignored here and asserted after the
              // sale, because throwing now would leave the other callers waiting.
              if (round === 0) {
                await context.until(() => maxConcurrent === stripes, context.slackMs, "all stripes").catch(() => {});
              }
              const left = stock[part] ?? 0;
              await sleep(1);
              lock.throwIfLost();
              busy.delete(part);
              if (left === 0) return nextStripe;
              stock[part] = left - 1;
              return part;
            }),
          );
          if (stripe === undefined) return;
          sold += 1;
        }
      };
      const counters = await Promise.all(
        [0, 1, 2].map(async () => striped(await context.locks(await context.peer()), key, stripes)),
      );
      const sale = [...counters, ...counters].map(sell);
      await context.within(2_000 + 20 * context.slackMs, Promise.all(sale), "the sale");
      assert.equal(maxConcurrent, stripes, "sections under different stripes did not run at the same time");
      assert.equal(sold, 3 * stripes, "an item was sold twice, or not at all");
    },
  },
];
