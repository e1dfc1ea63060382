import type { LockRequest } from "../api/lock-request.js";
import type { LocalGrant } from "../claims/local-handoff.js";
import type { Grant, TrackedClaim } from "../claims/tracked-claim.js";

/** A claim of this process that waits for a lock. The hold before it can pass the lock on, in two ways. */
export interface Successor {
  readonly tracked: TrackedClaim;
  /** The hold passes the lock on at the backend, in the request that releases it. `answer` tells whether this claim got it. */
  receiveAnswer(answer: Promise<Grant | undefined>): void;
  /**
   * The hold passes its own claim on, without a request: the first caller who waits with this one gets it. Returns false if
   * nobody takes it: the caller asked for something else than `request`, or somebody in this process waits longer.
   */
  receiveClaim(request: LockRequest, claim: TrackedClaim, grant: LocalGrant): boolean;
}
