import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import { aroundEach } from "vitest";

// For vitest's `setupFiles`. A test that fails leaves promises that nobody reads any more. They are rejected when its locks are closed, or later: that is
// no error of the run. A rejection that nobody reads in a test that passes is one. So is an overlap of holders, which may be why the test fails.

/** One run of one test. */
interface Attempt {
  /** What was rejected in it while nobody read it. */
  readonly unread: unknown[];
  /** Returns true as soon as the test has failed, also while it is cleaned up. */
  hasFailed(): boolean;
  isOver: boolean;
}

/** Test files share processes, and what a test left behind may be rejected while the next file runs. */
const shared = globalThis as { dlockAttempts?: AsyncLocalStorage<Attempt> };
const attempts = (shared.dlockAttempts ??= watchRejections());

aroundEach(async (run, { task }) => {
  const attempt: Attempt = { unread: [], hasFailed: () => task.result?.state === "fail", isOver: false };
  await attempts.run(attempt, run);
  attempt.isOver = true;
  if (attempt.hasFailed() || attempt.unread.length === 0) return;
  for (const reason of attempt.unread) void Promise.reject(reason);
  // Vitest names the test that runs when it sees the error.
  await setImmediate();
});

function watchRejections(): AsyncLocalStorage<Attempt> {
  const storage = new AsyncLocalStorage<Attempt>();
  process.on("unhandledRejection", (reason) => {
    const attempt = storage.getStore();
    if (attempt?.hasFailed()) return;
    const isOverlap = reason instanceof Error && reason.name === "Overlap";
    // Vitest reports no rejection while somebody else listens, but it reports what is thrown here.
    if (attempt === undefined || attempt.isOver || isOverlap) throw reason;
    attempt.unread.push(reason);
  });
  return storage;
}
