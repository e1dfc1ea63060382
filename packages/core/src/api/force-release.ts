import type { FencingToken } from "../contract/fencing-token.js";
import type { HolderStatus } from "../contract/lock-status.js";

/**
 * Selects the holds that `Locks.forceRelease` ends. Pass the `fencingToken` that `inspect` shows to end one hold, or
 * `any: true` to end every hold that the key has at the time of the call.
 */
export type ForceReleaseOptions = (
  | {
      /** Ends only the hold with this token, so a holder that acquires the lock in the meantime is not affected. */
      readonly fencingToken: FencingToken;
      /** Cannot be combined with `fencingToken`. */
      readonly any?: undefined;
    }
  | {
      /** Ends every hold that the key has at the time of the call. */
      readonly any: true;
      /** Cannot be combined with `any`. */
      readonly fencingToken?: undefined;
    }
) & {
  /**
   * How long the call waits for a holder before it evicts it, in milliseconds. Default: 30,000. The holder learns of
   * the request at its next renewal. Its task then has at most half its `ttl` to stop, which a longer `grace` does not extend.
   *
   * Pass 0 for a ticket, which has no process that could acknowledge the release.
   */
  readonly grace?: number | undefined;
};

/** The result of `Locks.forceRelease`. */
export interface ForceReleaseResult {
  /** The holds that were found and have now ended. Empty if no hold matched. */
  readonly ended: readonly HolderStatus[];
  /**
   * True if the signal of every affected holder has aborted, because the holder confirmed it or its lease expired.
   *
   * False if a holder may still be working, unaware that it has lost the lock. That happens when its hold was evicted
   * or ended without a confirmation. It is also false if no hold matched but a current holder may have the given token,
   * because it is listed with a smaller one or with `tokenMayDiffer`.
   *
   * So it is false for the token of a finished reader or permit while an older one remains. A holder that got its lock
   * by a local hand-off may be unable to confirm, although it has stopped.
   */
  readonly certain: boolean;
}
