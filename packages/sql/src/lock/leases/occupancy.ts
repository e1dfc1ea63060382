import { largestToken } from "@dlock/core/adapter";
import type { Row } from "../../families/contract/database.js";
import { corruptRow, isCorruptExpiry } from "../../families/tables/corrupt-row.js";
import { textOf } from "../../families/tables/stored-key.js";

/** A snapshot of a lease and its holder group. Times are in the database's own unit. */
export interface Occupancy {
  /** The id of the claim that holds the lease, or the name of the holder group. */
  readonly claim: string;
  readonly version: bigint;
  readonly expires: bigint;
  readonly clock: bigint;
  /** The number of members in the holder group. `decideSharing` uses it only for claims that are not members. */
  readonly memberCount: number;
  /**
   * The number of expired rows in the group, if the database reports it. A renewal for such a row may still be in
   * flight.
   */
  readonly expiredCount?: number | undefined;
  /** The earliest and the latest expiry time among the members. */
  readonly firstExpiry: bigint;
  readonly lastExpiry: bigint;
  /** Until when a waiting writer has precedence over new readers. */
  readonly writerWaitsUntil: bigint;
  /** How many of the queried claims are already members. */
  readonly presentCount: number;
}

/** Parses a row from the query that reads a lease together with its holders. */
export function occupancyOf(row: Row): Occupancy {
  const number = (column: string, missing = 0n) => {
    const text = textOf(row[column]);
    return /^-?\d+$/.test(text) ? BigInt(text) : missing;
  };
  return {
    claim: textOf(row["claim"]),
    // A value that is not a number is mapped to one that is out of range, so that `checkOccupancy` rejects it.
    version: number("version", -1n),
    expires: number("expires", largestToken),
    clock: number("clock"),
    memberCount: Number(row["others"]),
    expiredCount: row["ended"] === undefined ? undefined : Number(row["ended"]),
    firstExpiry: number("first"),
    lastExpiry: number("last"),
    writerWaitsUntil: number("writers"),
    presentCount: Number(row["present"]),
  };
}

/**
 * Throws `LockBackendError` if the version or an expiry time is out of range. The key and the table names are only for
 * the message. `perMs` is the number of database time units in a millisecond.
 */
export function checkOccupancy(
  { presentCount, version, expires, clock, lastExpiry, writerWaitsUntil }: Occupancy,
  { key, leases, holders }: { readonly key: string; readonly leases: string; readonly holders: string },
  perMs: bigint,
): void {
  const isVersionValid = version >= 0n && (version < largestToken || presentCount > 0);
  if (!isVersionValid) throw corruptRow(leases, key, "version");
  const isCorrupt = (time: bigint) => isCorruptExpiry(time, clock, perMs);
  // Check the holders first: the lease's expiry is derived from theirs, so a damaged holder row is the root cause.
  if (isCorrupt(lastExpiry) || isCorrupt(writerWaitsUntil)) throw corruptRow(holders, key, "holderExpires");
  if (isCorrupt(expires)) throw corruptRow(leases, key, "expires");
}
