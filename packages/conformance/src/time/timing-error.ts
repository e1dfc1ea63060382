import { AssertionError } from "node:assert/strict";

/** The annotation keeps the declarations from needing `@types/node`. */
const BaseError: new (options: { message: string }) => Error = AssertionError;

/**
 * Says that something took too long, which a busy machine can explain. `judge` may repeat a test that fails with this
 * error, so never throw it for a wrong result.
 *
 * @example
 * ```ts
 * import { Stopwatch, TimingError } from "@dlock/conformance";
 *
 * const stopwatch = new Stopwatch();
 * await locks.withLock("report", () => {});
 * if (await stopwatch.passed(200)) throw new TimingError("a free lock took over 200 ms");
 * ```
 */
export class TimingError extends BaseError {
  /** Identifies the error after a test runner has copied it to another process. */
  readonly tookTooLong = true;

  constructor(message: string) {
    super({ message });
  }
}

/** Throws a `TimingError` with the message unless `isInTime` is true. */
export function assertInTime(isInTime: boolean, message: string): void {
  if (!isInTime) throw new TimingError(message);
}

/**
 * Returns true if the error says only that something took too long: a `TimingError`, or dlock's error for a wait, a
 * reply or a renewal that ran out of time. It also accepts a serialized error, so it can serve as the condition for the
 * retries of a test runner.
 */
export function isTimingFailure(error: unknown): boolean {
  if (typeof error !== "object" || error === null) return false;
  const { tookTooLong, code, message, cause } = error as Readonly<Record<string, unknown>>;
  switch (code) {
    case "LOCK_TIMEOUT":
      return true;
    case "LOCK_BACKEND":
      return /did not answer|no reply in time|no answer yet|too late|after its deadline|has a backlog|still be in flight/.test(
        String(message),
      );
    case "LOCK_LOST":
      // A hold that the backend has ended may have had a second holder, so that loss is never excused.
      if (String(message).includes("was lost before")) return isTimingFailure(cause);
      return String(message).includes("was not renewed in time");
    default:
      return tookTooLong === true;
  }
}
