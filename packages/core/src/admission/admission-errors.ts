import type { LockRequest } from "../api/lock-request.js";
import { printable } from "../errors/display-value.js";
import { asLockError } from "../errors/classify.js";
import { LockBackendError } from "../errors/errors.js";

/** Creates the error for a call that ran out of time behind other calls, without finding its key taken. */
export function overloadError({ key, waitTimeout }: LockRequest, calls: number, noEffect: boolean): LockBackendError {
  const limit = waitTimeout > 0 && Number.isFinite(waitTimeout) ? ` within ${Math.round(waitTimeout)} ms` : "";
  const backlog = calls === 1 ? "1 call" : `${calls} calls`;
  const message = `Cannot acquire "${printable(key)}"${limit}: this process has a backlog of ${backlog} waiting for the backend. Lower the concurrency.`;
  // In a surge most calls end here, and take CPU time from those that can succeed. Most of it would go into masking a
  // message that has no secret, and into the stack of whichever reply freed a slot.
  const { stackTraceLimit } = Error;
  Reflect.set(Error, "stackTraceLimit", 0);
  const error = new LockBackendError("", { key, retryable: true, noEffect });
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  error.message = message;
  error.stack = `${error.name}: ${message}`;
  return error;
}

/** Creates the error for a call whose backend has been silent, or has failed with `cause`, for `outageMs`. */
export function outageError(key: string, outageMs: number, cause: unknown, noEffect = false): LockBackendError {
  const durationMs = Math.round(outageMs);
  const message =
    cause === undefined
      ? `Cannot acquire "${key}": the backend did not answer for ${durationMs} ms. Check the server and the network.`
      : `Cannot acquire "${key}" after trying for ${durationMs} ms: ${asLockError(cause, key).message}`;
  return new LockBackendError(message, { key, cause, retryable: true, noEffect });
}
