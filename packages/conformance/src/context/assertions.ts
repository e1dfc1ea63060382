import assert from "node:assert/strict";
import { type FencingToken, isLockError, type Lock, type LockErrorCode } from "@dlock/core";
import type { Peer } from "../harness/harness.js";
import { isTimingFailure, TimingError } from "../time/timing-error.js";
import { now } from "../time/clock.js";
import { assumeHoldLasted } from "../time/short-holds.js";

/**
 * Returns a validator for `assert.rejects` that checks the error's code. It avoids `instanceof`, because an adapter may
 * use its own copy of core.
 */
export function hasCode(code: LockErrorCode): (error: unknown) => boolean {
  return (error) => {
    if (error instanceof assert.AssertionError) throw error;
    assert.ok(error instanceof Error && "code" in error, `expected ${code}, got ${String(error)}`);
    // A reply that is overdue when a wait ends turns its timeout into a backend error.
    if (error.code === "LOCK_BACKEND" && code === "LOCK_TIMEOUT" && isTimingFailure(error)) throw error;
    assert.equal(error.code, code, error.message);
    return true;
  };
}

/** Asserts that the token is a bigint and greater than the previous token. */
export function assertTokenIncreased(token: FencingToken, last: FencingToken): void {
  assert.equal(typeof token, "bigint");
  assert.ok(token > last, `token ${token} is not greater than the previous token ${last}`);
}

/** Asserts that the lock was held until its release. If it was lost, the rejection says why. */
export async function assertReleases(lock: Lock): Promise<void> {
  lock.throwIfLost();
  const validUntil = now() + lock.certainFor();
  const isConfirmed = await lock.release();
  assumeHoldLasted(isConfirmed || now() < validUntil, "the hold expired during its release");
  assert.equal(isConfirmed, true, "the release was not confirmed");
}

/** Asserts that `forceRelease` finds and ends the hold, unless that may have expired first. */
export async function assertForcesRelease({ provider }: Peer, lock: Pick<Lock, "key" | "certainFor">): Promise<void> {
  const validUntil = now() + lock.certainFor();
  const wasHeld = await provider.forceRelease?.(lock.key);
  assumeHoldLasted(wasHeld === true || now() < validUntil, "the hold expired before its forced release");
  assert.equal(wasHeld, true, "forceRelease found no hold");
}

/**
 * Turns a `LOCK_TIMEOUT` into a final failure, and returns any other error as it is. The backend answered throughout
 * that wait, and the suite's waits are far longer than any hold that they wait for, so the lock never became free.
 */
export function finalIfNeverFree(error: unknown): unknown {
  if (!isLockError(error, "LOCK_TIMEOUT")) return error;
  return new assert.AssertionError({ message: `the lock never became free: ${error.message}` });
}

/** Runs `work`, and prefixes the message of any failure with `name`, to show which of many inputs failed. */
export async function nameInFailure(name: string, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const shown = name.length > 100 ? `${name.slice(0, 50)} … ${name.slice(-20)}` : name;
    const message = `${JSON.stringify(shown)}: ${reason}`;
    throw isTimingFailure(finalIfNeverFree(error)) ? new TimingError(message) : new assert.AssertionError({ message });
  }
}
