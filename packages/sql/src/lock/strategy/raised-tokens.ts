import type { HolderStatus, LockStatus } from "@dlock/core";
import type { InspectOptions } from "@dlock/core/adapter";

/** Core reserves at most this many tokens for local hand-offs. */
const maxRaise = 100n;

/**
 * Sets `tokenMayDiffer` on a holder that may really have one of `knownTokens`. One column is both the holder's token and
 * the key's counter, so reserving tokens for local hand-offs raises the token that `inspect` shows. The token of a new
 * holder comes from the clock in microseconds, so it is rarely that close.
 */
export function markRaisedTokens(status: LockStatus, { knownTokens }: InspectOptions = {}, minRaise = 1n): LockStatus {
  if (knownTokens === undefined) return status;
  const mayBeRaised = ({ fencingToken }: HolderStatus): boolean =>
    knownTokens.some((known) => fencingToken >= known + minRaise && fencingToken <= known + maxRaise);
  const [sole, ...others] = status.holders;
  if (sole === undefined || others.length > 0 || !mayBeRaised(sole)) return status;
  return { ...status, holders: [{ ...sole, tokenMayDiffer: true }] };
}
