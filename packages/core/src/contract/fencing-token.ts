import { LockBackendError } from "../errors/errors.js";

/**
 * A number that increases with every acquisition of a key. A resource that remembers the largest token it has seen can
 * reject writes from a stale holder.
 */
export type FencingToken = bigint;

/** The largest valid token. It fits the signed 64-bit columns in which resources store tokens. */
export const largestToken: FencingToken = 2n ** 63n - 1n;

/**
 * Validates the argument of `raise` on behalf of a provider. Throws `LockBackendError` if no valid token can exceed the
 * floor.
 */
export function checkFloor(floor: FencingToken, key: string): void {
  if (floor < largestToken) return;
  const message = `Cannot issue a token above ${floor} for "${key}", because tokens end at 2^63 - 1. Repair the counter that produced this value.`;
  throw new LockBackendError(message, { key, retryable: false, noEffect: true });
}
