import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import { isTimingFailure } from "@dlock/conformance";
import { aroundEach } from "vitest";

// A Vitest setup file that filters unhandled rejections. A failing test abandons promises, which reject when its locks
// are closed or later, and those rejections are ignored. An unhandled rejection in a passing test still fails the run.
// So does one that precedes the failure of its test and is not about time, because the test may then merely time out.

/** One execution of a test. */
interface Attempt {
  /** The reasons of the unhandled rejections that occurred during the test. */
  readonly unhandled: unknown[];
  /** Returns true once the test has failed, including during its cleanup. */
  hasFailed(): boolean;
  hasFinished: boolean;
}

/**
 * The state is global because test files share processes, and a leftover promise may reject while the next file runs.
 */
const shared = globalThis as { dlockAttempts?: AsyncLocalStorage<Attempt> };
shared.dlockAttempts ??= watchRejections();
const attempts = shared.dlockAttempts;

aroundEach(async (run, { task }) => {
  const attempt: Attempt = { unhandled: [], hasFailed: () => task.result?.state === "fail", hasFinished: false };
  await attempts.run(attempt, run);
  attempt.hasFinished = true;
  if (attempt.hasFailed() || attempt.unhandled.length === 0) return;
  for (const reason of attempt.unhandled) void Promise.reject(reason);
  // Wait a tick, because Vitest attributes the error to whichever test is running when it arrives.
  await setImmediate();
});

function watchRejections(): AsyncLocalStorage<Attempt> {
  const storage = new AsyncLocalStorage<Attempt>();
  process.on("unhandledRejection", (reason) => {
    const attempt = storage.getStore();
    if (attempt?.hasFailed()) return;
    // Vitest does not report rejections while another listener exists, but it does report an error thrown here.
    if (attempt === undefined || attempt.hasFinished || !isTimingFailure(reason)) throw reason;
    attempt.unhandled.push(reason);
  });
  return storage;
}
