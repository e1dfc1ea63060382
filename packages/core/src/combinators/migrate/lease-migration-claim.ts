import type { ClaimRequest } from "../../contract/claim-request.js";
import type { LeaseClaim } from "../../contract/claim.js";
import { commonTtl } from "../member-claim.js";
import { MigrationClaim } from "./migration-claim.js";
import type { MigrationState } from "./migration-terms.js";

/** A migration claim for two lease-based backends. Core calls `renew`, which renews both leases. */
export class LeaseMigrationClaim extends MigrationClaim implements LeaseClaim {
  constructor(state: MigrationState, request: ClaimRequest) {
    super(state, request, { renewsLeases: false });
  }

  get ttl(): number | undefined {
    return commonTtl(this.claims, this.request);
  }

  renew(ttl: number): Promise<boolean> {
    return this.renewAll(ttl);
  }
}
