import { finalIfNeverFree } from "../context/assertions.js";
import { TestContext } from "../context/context.js";
import { skipReason, type ConformanceTest } from "../context/conformance-test.js";
import type { Harness } from "../harness/harness.js";
import { settledWithin } from "../time/deadlines.js";
import { judge } from "../time/judge.js";
import { hasHoldRunOut, PauseMeter } from "../time/short-holds.js";
import { allTests } from "./all-tests.js";
import { TestScheduler } from "./scheduler.js";

/** A conformance test that is bound to one backend and ready to run. */
export interface LawTest {
  /** An id such as `tokens/lost-reply`, which stays the same across releases. */
  readonly id: string;
  /** The property under test, stated as a sentence. */
  readonly title: string;
  /** The reason why the test does not apply to the backend, or `undefined` if it applies. */
  readonly skip?: string | undefined;
  /** The timeout in milliseconds for one attempt on an idle machine. */
  readonly limit: number;
  /**
   * Runs the test, and retries it if it timed out during a machine stall. Rejects with an `AssertionError` if the
   * provider does not conform, or with the backend's error. It is safe to run several tests concurrently.
   */
  readonly run: () => Promise<void>;
  /**
   * Runs the test without retrying after a stall. It starts over only if one of its own short holds ran out. `pace` is
   * an integer that multiplies all durations, to compensate for a busy machine.
   */
  readonly attempt: (pace?: number) => Promise<void>;
}

/**
 * All backends share one scheduler, because a test that blocks the event loop would also disturb another backend's
 * tests.
 */
const scheduler = new TestScheduler();
/** The largest factor by which a test's short holds are lengthened. */
const maxStretch = 8;

/**
 * Returns all conformance tests for a backend, in a stable order. Use this instead of `conformance` to run them without
 * a test runner.
 *
 * @example
 * ```ts
 * import { laws } from "@dlock/conformance";
 *
 * for (const { skip, run } of laws(harness)) {
 *   if (skip === undefined) await run();
 * }
 * ```
 */
export function laws(harness: Harness): readonly LawTest[] {
  return allTests.map((test) => {
    const { ttl = 400, slack = 300, idle = 0 } = harness.timing ?? {};
    const limit = 30_000 + 100 * (ttl + slack) + idle + (test.extraTimeMs ?? 0);
    const attempt = (pace = 1): Promise<void> =>
      scheduler.run(test.runsAlone ?? false, () => runTest(test, harness, pace, limit));
    return {
      id: test.id,
      title: test.title,
      skip: skipReason(test, harness),
      limit,
      // Holds are renewed every `ttl / 3`. No test depends on a duration shorter than both that interval and `slack`.
      run: () => judge(Math.min(ttl / 3, slack), test.title, attempt),
      attempt,
    };
  });
}

/** A run in which the test's own hold ran out has shown nothing, so it is repeated with twice the ttl. */
async function runTest(test: ConformanceTest, harness: Harness, pace: number, limitMs: number): Promise<void> {
  // The harness opens a session with a fixed timeout.
  const canStretch = harness.guarantees.alive !== "session" && test.hasFixedTtl !== true;
  for (let stretch = 1; ; stretch *= 2) {
    const context = new TestContext(harness, pace, stretch);
    const pauses = new PauseMeter();
    try {
      return await settledWithin(limitMs * pace * stretch, test.run(context), test.title);
    } catch (error) {
      const wasPaused = pauses.longestMs > context.renewedTtlMs / 2;
      const shouldRepeat = canStretch && stretch < maxStretch && hasHoldRunOut(error, wasPaused);
      if (!shouldRepeat) throw finalIfNeverFree(error);
      const [firstLine] = String(error).split("\n");
      process.stderr.write(`dlock: starting over with a longer ttl: ${test.title}: ${firstLine}\n`);
    } finally {
      pauses.stop();
      await context.end();
    }
  }
}
