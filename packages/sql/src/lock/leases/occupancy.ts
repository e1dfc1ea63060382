import { largestToken } from "@dlock/core/adapter";
import type { Row } from "../../families/contract/database.js";
import { corruptRow, isTooLate } from "../../families/tables/corrupt-row.js";
import { textOf } from "./column-text.js";

/** A lease and those who share it, in the database's own unit of time, at one moment. */
export interface Occupancy {
  /** The id of the claim that has the lease, or the name of the holder group. */
  readonly claim: string;
  readonly version: bigint;
  readonly expires: bigint;
  readonly clock: bigint;
  /** The number of claims in the holder group. For a claim that is not among them, they are others. */
  readonly others: number;
  /** The number of rows in the group whose time has ended; `undefined`: the database does not say. A renewal may still be on its way to one. */
  readonly ended?: number | undefined;
  /** When the first and the last of them end. */
  readonly first: bigint;
  readonly last: bigint;
  /** The time until which somebody waits to write. */
  readonly writers: bigint;
  /** The number of claims that ask and are in the group already. */
  readonly present: number;
}

/** Reads a row that `HolderStatements.look` has found. */
export function occupancyOf(row: Row): Occupancy {
  const number = (column: string, missing = 0n) => {
    const written = textOf(row[column]);
    return /^-?\d+$/.test(written) ? BigInt(written) : missing;
  };
  return {
    claim: textOf(row["claim"]),
    // Text that is not a number becomes a value that no token and no time can follow: `checkOccupancy` refuses it.
    version: number("version", -1n),
    expires: number("expires", largestToken),
    clock: number("clock"),
    others: Number(row["others"]),
    ended: row["ended"] === undefined ? undefined : Number(row["ended"]),
    first: number("first"),
    last: number("last"),
    writers: number("writers"),
    present: Number(row["present"]),
  };
}

/**
 * Throws `LockBackendError` when no token or no time can follow those of the lease, or of whoever shares it. `names` are for the message;
 * `perMs`: times of the database in a millisecond.
 */
export function checkOccupancy(
  { present, version, expires, clock, last, writers }: Occupancy,
  { key, leases, holders }: { readonly key: string; readonly leases: string; readonly holders: string },
  perMs: bigint,
): void {
  const countable = version >= 0n && (version < largestToken || present > 0);
  if (!countable) throw corruptRow(leases, key, "version");
  const isCorrupt = (time: bigint) => isTooLate(time, clock, perMs);
  // The lease lasts as long as the last of those who share it: theirs comes first.
  if (isCorrupt(last) || isCorrupt(writers)) throw corruptRow(holders, key, "holderExpires");
  if (isCorrupt(expires)) throw corruptRow(leases, key, "expires");
}

/** The bindings of a statement that writes the lease only if it still is as it was seen. */
export function asSeen({ claim, version, expires }: Occupancy): {
  readonly seen: string;
  readonly version: string;
  readonly until: string;
} {
  return { seen: claim, version: String(version), until: String(expires) };
}
