import { isLockError } from "../errors/errors.js";

/**
 * Returns the `error.type` attribute for a failed call or hold. A reason that is not a dlock error comes from the
 * caller's abort signal.
 */
export function errorType(reason: unknown): string {
  return isLockError(reason) ? reason.code : "ABORTED";
}
