import type { Emitter } from "../api/emitter.js";
import type { BackgroundReleases } from "../claims/background-releases.js";
import type { LockProvider } from "../contract/provider.js";
import type { Successor } from "./successor.js";

/**
 * The part of `HoldRegistry` that a hold needs in order to emit events and release its claim. All holds of one `Locks`
 * share the same context.
 */
export interface HoldContext {
  readonly provider: LockProvider;
  readonly emitter: Emitter;
  readonly releases: BackgroundReleases;
  /** Returns the claim in this process to which a holder of the key can pass the lock. */
  successorOf(key: string): Successor | undefined;
}
