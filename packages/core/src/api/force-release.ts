import type { FencingToken } from "../contract/fencing-token.js";
import type { HolderStatus } from "../contract/lock-status.js";

/** The holds that `Locks.forceRelease` ends: the one with a token as `inspect` shows it, or all that the key has at the call. */
export type ForceReleaseOptions = (
  | { readonly fencingToken: FencingToken; readonly any?: undefined }
  | { readonly any: true; readonly fencingToken?: undefined }
) & {
  /** ms that a holder gets to give the lock up, before it is taken away; default 30 000. A holder hears of it at its next renewal. */
  readonly grace?: number | undefined;
};

/** The result of `Locks.forceRelease`. */
export interface ForceReleaseResult {
  /** The holds that were found, and are over now. Empty if there was none. */
  readonly ended: readonly HolderStatus[];
  /**
   * true: the signal of each holder has aborted: the holder has confirmed that, or its lease has run out. false: a holder may still work without knowing
   * it, because its hold was taken away or ended without a word from it; or none was found, but a present holder may have the token (`tokenMayDiffer`).
   */
  readonly certain: boolean;
}
