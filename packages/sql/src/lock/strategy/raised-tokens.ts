import type { HolderStatus, LockStatus } from "@dlock/core";
import type { InspectOptions } from "@dlock/core/adapter";

/** Core reserves at most this many tokens for local hand-offs. */
const maxRaise = 100n;

/**
 * Sets `tokenMayDiffer` on a holder that may really have one of `knownTokens`. One column is both the holder's token and
 * the key's counter, so reserving tokens for local hand-offs raises the token that `inspect` shows. The token of a new
 * holder comes from the clock in microseconds, so it is rarely that close.
 */
export function markRaisedTokens(status: LockStatus, { knownTokens }: InspectOptions = {}): LockStatus {
  if (knownTokens === undefined) return status;
  const mayBeRaised = ({ fencingToken }: HolderStatus): boolean =>
    knownTokens.some((known) => fencingToken > known && fencingToken <= known + maxRaise);
  // A downgrade keeps the raised token, and the readers that join afterwards have larger ones.
  const isOldest = ({ fencingToken }: HolderStatus): boolean =>
    status.holders.every((other) => other.fencingToken >= fencingToken);
  const raised = status.holders.find((holder) => mayBeRaised(holder) && isOldest(holder));
  if (raised === undefined) return status;
  const holders = status.holders.map((holder): HolderStatus =>
    holder === raised ? { ...holder, tokenMayDiffer: true } : holder,
  );
  return { ...status, holders };
}
