import type { Admission } from "../admission/admission.js";
import type { Emitter } from "../../api/emitter.js";
import type { BackgroundReleases } from "../claims/background-releases.js";
import type { RenewalPace } from "../renewal/renewal-pace.js";
import type { LockProvider } from "../../contract/provider.js";
import type { IgnoredTtlWarning } from "../warnings/holds/ignored-ttl-warning.js";
import type { Successors } from "./successor.js";

/**
 * The part of `HoldRegistry` that a hold needs in order to emit events and release its claim. All holds of one `Locks`
 * share the same context.
 */
export interface HoldContext {
  readonly provider: LockProvider;
  readonly emitter: Emitter;
  readonly ignoredTtl: IgnoredTtlWarning;
  readonly releases: BackgroundReleases;
  readonly renewalPace: RenewalPace;
  readonly successors: Successors;
  /** Returns true if a call of the same `Locks` is waiting for the key. */
  readonly hasWaiters: (key: string) => boolean;
  /** Returns the admission control of the backend that stores the key. */
  admissionFor(key: string): Admission;
}
