import assert from "node:assert/strict";
import { hasCode } from "../../context/assertions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";

/** Core looks for a cycle only after ten seconds, and then every four. The test is idle during that time. */
const maxDetectionMs = 25_000;

/** Tests of cycles of nested waits, which core finds with `inspect`. */
export const deadlocks: readonly ConformanceTest[] = [
  {
    id: "deadlocks/cycle",
    title: "of two processes that each wait for the other's lock, exactly one is rejected, and the other goes on",
    offer: "inspect",
    hasFixedTtl: true,
    extraTimeMs: maxDetectionMs,
    async run(context) {
      const [a, b] = [context.key(), context.key()];
      const bothInside = Promise.withResolvers<void>();
      let insideCount = 0;
      const nest = async (outer: string, inner: string): Promise<void> => {
        const locks = await context.locks(await context.peer(), { waitTimeout: Number.POSITIVE_INFINITY });
        await locks.withLock(outer, { ttl: context.longTtlMs }, async () => {
          insideCount += 1;
          if (insideCount === 2) bothInside.resolve();
          await bothInside.promise;
          await locks.withLock(inner, () => {});
        });
      };
      const calls = Promise.allSettled([nest(a, b), nest(b, a)]);
      const outcomes = await context.within(maxDetectionMs + 2 * context.slackMs, calls, "the end of the deadlock");
      const errors = outcomes.flatMap((outcome): unknown[] => (outcome.status === "rejected" ? [outcome.reason] : []));
      assert.equal(errors.length, 1, `${errors.length} calls were rejected: ${errors.join("; ")}`);
      await assert.rejects(Promise.reject(errors[0]), hasCode("LOCK_DEADLOCK"));
    },
  },
];
