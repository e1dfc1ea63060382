import assert from "node:assert/strict";
import type { FencingToken, Lock, LockErrorCode } from "@dlock/core";
import { isTimingFailure, TimingError } from "../time/timing-error.js";

/**
 * Returns a validator for `assert.rejects` that checks the error's code. It avoids `instanceof`, because an adapter may
 * use its own copy of core.
 */
export function hasCode(code: LockErrorCode): (error: unknown) => boolean {
  return (error) => {
    if (error instanceof TimingError) throw error;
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
  assert.equal(await lock.release(), true, "the release was not confirmed");
}

/** Runs `work`, and prefixes the message of any failure with `name`, to show which of many inputs failed. */
export async function nameInFailure(name: string, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const shown = name.length > 100 ? `${name.slice(0, 50)} … ${name.slice(-20)}` : name;
    const message = `${JSON.stringify(shown)}: ${reason}`;
    throw isTimingFailure(error) ? new TimingError(message) : new assert.AssertionError({ message });
  }
}
