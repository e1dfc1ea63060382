import { LockConfigError } from "@dlock/core";
import { groupGone } from "../../families/contract/statements/holders.js";
import { remainingOf } from "../../families/tables/corrupt-row.js";
import { checkLimit, groupOf, isGroup, isReaderGroup, type SharingTerms } from "./holder-group.js";
import type { Occupancy } from "./occupancy.js";

/** Whether a reader or a semaphore claim may join a lease. */
export type Admission =
  /** The claim may join the holder group with this name. */
  | { readonly join: string; readonly until?: undefined }
  /** The claim must wait until this database time, unless a holder releases earlier. */
  | { readonly join?: undefined; readonly until: bigint };

/**
 * Decides whether a claim may share a lease in the given state. Readers and writers alternate: while a writer waits,
 * new readers are held back if readers had the lease last. Throws `LockConfigError` if the current holders use a
 * different limit.
 */
export function decideAdmission(
  terms: SharingTerms,
  { claim, expires, clock, others, first, writers }: Occupancy,
): Admission {
  const held = isGroup(claim) ? others > 0 : expires > clock;
  if (held) checkLimit(terms, claim);
  const reads = terms.mode === "shared";
  const readersWereLast = isReaderGroup(claim) || (claim === "" && expires === groupGone);
  if (reads && readersWereLast && writers > clock) return { until: writers };
  if (!held) return { join: groupOf(terms) };
  if (!isGroup(claim) || isReaderGroup(claim) !== reads) return { until: expires };
  return reads || others < terms.limit ? { join: claim } : { until: first };
}

/**
 * Returns the milliseconds until a claim may join, unless a holder releases earlier. `perMs` is the number of database
 * time units in a millisecond.
 */
export function timeUntilAdmission(terms: SharingTerms, seen: Occupancy, perMs: bigint): number {
  try {
    const { until } = decideAdmission(terms, seen);
    return until === undefined ? 0 : remainingOf(Number(until - seen.clock) / Number(perMs));
  } catch (error) {
    // The limits conflict. End the wait, so that the claim's next attempt reports the error.
    if (error instanceof LockConfigError) return 0;
    throw error;
  }
}
