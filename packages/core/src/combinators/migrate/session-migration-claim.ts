import type { ClaimRequest } from "../../contract/claim-request.js";
import type { SessionClaim } from "../../contract/claim.js";
import { MigrationClaim } from "./migration-claim.js";
import type { MigrationState } from "./migration-terms.js";

/**
 * A migration claim in which at least one backend uses sessions. If the other uses leases, this claim renews them
 * itself.
 */
export class SessionMigrationClaim extends MigrationClaim implements SessionClaim {
  constructor(state: MigrationState, request: ClaimRequest) {
    super(state, request, { renewsLeases: true });
  }

  /** A crashed holder blocks the lock until both backends have expired it, so the longer ttl applies. */
  get ttl(): number {
    return Math.max(...this.claims.map(({ claim }) => claim.ttl ?? this.request.ttl));
  }

  certainUntil(): number {
    return Math.min(...this.claims.map((claim) => claim.deadline));
  }
}
