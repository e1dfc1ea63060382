import { type FencingToken, LockBackendError } from "@dlock/core";
import { largestToken } from "@dlock/core/adapter";

/** The largest version that can still be incremented. */
const maxIncrementableVersion = largestToken - 1n;
/** No real lease has this much time left, even after the clock was set back. A later expiry means a corrupt row. */
const maxLeaseMs = 365 * 24 * 60 * 60 * 1_000;

/** Returns an SQL condition that is true if `version` is valid and can be incremented without overflowing 64 bits. */
export const canIncrement = (version: string): string => `${version} BETWEEN 0 AND ${maxIncrementableVersion}`;

/**
 * Returns an SQL expression for the name of a lease's corrupt column, or NULL if the row is intact. `unitsPerMs` is the
 * number of the table's time units in one millisecond.
 */
export function corruptColumn(now: string, unitsPerMs: number): string {
  return `CASE WHEN version IS NULL OR NOT ${canIncrement("version")} THEN 'version'
    WHEN expires IS NULL OR expires > ${now} + ${maxLeaseMs * unitsPerMs} THEN 'expires' END`;
}

/** Returns true if a lease or hold expires so far in the future that its row must be corrupt. */
export function isCorruptExpiry(expires: bigint, clock: bigint, unitsPerMs: bigint): boolean {
  return expires > clock + BigInt(maxLeaseMs) * unitsPerMs;
}

/**
 * Converts a `remaining` column to milliseconds. A corrupt value yields 0, so that the waiter tries to acquire the
 * lease immediately, and that attempt reports the corrupt row.
 */
export function remainingOf(value: unknown): number {
  const remaining = value === null ? 0 : Number(value);
  return remaining > maxLeaseMs ? 0 : remaining;
}

/** The column that contains a value dlock would never write, in either a lease row or a holder row. */
export type CorruptField = "version" | "expires" | "holderToken" | "holderExpires";

const corruptions: Readonly<Record<CorruptField, { readonly what: string; readonly repair: string }>> = {
  version: {
    what: `its row has a version outside the range 0 to ${maxIncrementableVersion}, so no larger token can be issued`,
    repair:
      "set version to the largest token that any resource has seen, or delete the row if that token is below the current time in microseconds",
  },
  expires: {
    what: "its row has a value in expires that is more than a year in the future",
    repair: "make sure that no process holds the lock, then set expires to 0 and claim to ''",
  },
  holderToken: {
    what: `one of its rows has a token outside the range 1 to ${largestToken}`,
    repair: "make sure that its holder has stopped, then delete the row",
  },
  holderExpires: {
    what: "one of its rows has a value in expires that is more than a year in the future",
    repair: "make sure that its holder has stopped, then delete the row",
  },
};

/** Parses a stored fencing token. Throws `LockBackendError` if the value is not a valid token. */
export function parseToken(text: string, table: string, key: string, damage: CorruptField = "version"): FencingToken {
  const token = /^\d{1,19}$/.test(text) ? BigInt(text) : -1n;
  if (token >= (damage === "version" ? 0n : 1n) && token <= largestToken) return token;
  throw corruptRow(table, key, damage);
}

/**
 * Returns the error for a corrupt row. dlock never repairs such a row itself, because a safe repair requires knowing
 * the largest token ever issued, or whether the lock is still held.
 */
export function corruptRow(table: string, key: string, damage: CorruptField): LockBackendError {
  const { what, repair } = corruptions[damage];
  const message = `The lock "${key}" is corrupt in the table ${table}: ${what}. No lock was granted, and the row was not changed. To repair it, ${repair}.`;
  return new LockBackendError(message, { key, retryable: false, noEffect: true });
}
