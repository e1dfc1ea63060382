// What `lockedTransaction` does with its locks around the COMMIT.
import type { Lock } from "@dlock/core";
import { keepOthersOut, settledWithin } from "@dlock/core/adapter";

/** A shorter task commits on the strength of its grant, so that a hot key pays for no further request. */
export const maxUnconfirmedMs = 50;
/** The reply may be waiting for this very transaction, as in one SQLite file or behind a full pooler. */
const maxConfirmationWaitMs = 250;
/** How long a lock outlasts a COMMIT without a reply, unless its ttl is shorter. */
const maxCommitWaitMs = 10_000;

/**
 * Asks the backend whether it still has the locks, so that `throwIfLost` knows of a loss. Returns a function that waits
 * briefly for the replies. If there are none, the leases decide.
 */
export function confirmLocks(locks: readonly Lock[], marginOf: (lock: Lock) => number): () => Promise<unknown> {
  const confirm = async (lock: Lock): Promise<void> => {
    // A renewal must not rescue a task that has outlasted `maxHold`, or a lease without `autoRenew`.
    if (lock.certainFor() >= marginOf(lock)) await lock.extend();
  };
  const replies = Promise.allSettled(locks.map(confirm));
  return () => settledWithin(maxConfirmationWaitMs, [replies]);
}

/** The server may still be committing, and the next holder would read the old rows if it got the lock now. */
export async function keepDuringCommit(lock: Lock): Promise<void> {
  try {
    await keepOthersOut(lock, Math.min(maxCommitWaitMs, lock.ttl));
  } catch {
    // A test double may lack `expireIn`. The caller needs the error of the COMMIT.
  }
}
