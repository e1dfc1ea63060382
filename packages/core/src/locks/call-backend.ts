import { errorForCaller } from "../api/caller-error.js";
import { asLockError } from "../errors/classify.js";
import { LockBackendError } from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import { withDeadline } from "../time/with-deadline.js";

/**
 * Sends a request with a timeout, and wraps any failure in a `LockError`. Use it only for requests that do not acquire
 * a lock, because nothing undoes a request that takes effect late.
 */
export async function callBackend<Reply>(call: () => Promise<Reply>, timeoutMs: number, key?: string): Promise<Reply> {
  const createTimeoutError = () =>
    new LockBackendError(`the backend did not answer within ${Math.round(timeoutMs)} ms`, { key, retryable: true });
  try {
    return await withDeadline(call, monotonicNow() + timeoutMs, createTimeoutError, { background: false });
  } catch (error) {
    throw errorForCaller(asLockError(error, key));
  }
}
