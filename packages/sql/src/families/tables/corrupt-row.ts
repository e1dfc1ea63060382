import { type FencingToken, LockBackendError } from "@dlock/core";
import { largestToken } from "@dlock/core/adapter";

/** The largest version that can still be incremented. */
const lastCountable = largestToken - 1n;
/** No real lease has this much time left, even after the clock was set back. A later expiry means a corrupt row. */
const longestLease = 365 * 24 * 60 * 60 * 1_000;

/** Returns an SQL condition that is true if `version` is valid and can be incremented without overflowing 64 bits. */
export const countable = (version: string): string => `${version} BETWEEN 0 AND ${lastCountable}`;

/**
 * Returns an SQL expression for the name of a lease's corrupt column, or NULL if the row is intact. `unitsPerMs` is the
 * number of the table's time units in one millisecond.
 */
export function corruptColumn(now: string, perMs: number): string {
  return `CASE WHEN version IS NULL OR NOT ${countable("version")} THEN 'version'
    WHEN expires IS NULL OR expires > ${now} + ${longestLease * perMs} THEN 'expires' END`;
}

/** Returns true if a lease or hold expires so far in the future that its row must be corrupt. */
export function isTooLate(expires: bigint, clock: bigint, perMs: bigint): boolean {
  return expires > clock + BigInt(longestLease) * perMs;
}

/**
 * Converts a `remaining` column to milliseconds. A corrupt value yields 0, so that the waiter tries to acquire the
 * lease immediately, and that attempt reports the corrupt row.
 */
export function remainingOf(value: unknown): number {
  const remaining = value === null ? 0 : Number(value);
  return remaining > longestLease ? 0 : remaining;
}

/** The column that contains a value dlock would never write, in either a lease row or a holder row. */
export type RowDamage = "version" | "expires" | "holderToken" | "holderExpires";

const damages: Readonly<Record<RowDamage, { readonly what: string; readonly repair: string }>> = {
  version: {
    what: `the row with this key has a version outside of 0 to ${lastCountable}, which no token can follow`,
    repair:
      "set version to the largest token that any resource has seen; where none has seen a larger one than the clock in microseconds, delete the row",
  },
  expires: {
    what: "the row with this key has a time in expires that is more than a year ahead, as of no lease",
    repair: "see that nobody holds the lock, and set expires to 0 and claim to ''",
  },
  holderToken: {
    what: `a row with this key has a token outside of 1 to ${largestToken}, which nobody was given`,
    repair: "see that its holder is gone, and delete the row",
  },
  holderExpires: {
    what: "a row with this key has a time in expires that is more than a year ahead, as of no hold",
    repair: "see that its holder is gone, and delete the row",
  },
};

/** Parses a stored fencing token. Throws `LockBackendError` if the value is not a valid token. */
export function tokenIn(text: string, table: string, key: string, damage: RowDamage = "version"): FencingToken {
  const token = /^\d{1,19}$/.test(text) ? BigInt(text) : -1n;
  if (token >= (damage === "version" ? 0n : 1n) && token <= largestToken) return token;
  throw corruptRow(table, key, damage);
}

/**
 * Returns the error for a corrupt row. dlock never repairs such a row itself, because a safe repair requires knowing
 * the largest token ever issued, or whether the lock is still held.
 */
export function corruptRow(table: string, key: string, damage: RowDamage): LockBackendError {
  const { what, repair } = damages[damage];
  const message = `no token for "${key}": in the table ${table}, ${what}; nothing was granted, and it stays as it is. To repair it, ${repair}`;
  return new LockBackendError(message, { key, retryable: false, noEffect: true });
}
