import type { ClaimRequest } from "../../contract/claim-request.js";
import type { LeaseClaim } from "../../contract/claim.js";
import { commonTtl } from "../member-claim.js";
import { QuorumClaim } from "./quorum-claim.js";
import type { QuorumMembers } from "./quorum-members.js";

/** A quorum claim whose members all use leases. Core calls `renew`, which has to succeed on a majority. */
export class LeaseQuorumClaim extends QuorumClaim implements LeaseClaim {
  constructor(quorumMembers: QuorumMembers, request: ClaimRequest) {
    super(quorumMembers, request, false);
  }

  get ttl(): number | undefined {
    return commonTtl(this.holding, this.request);
  }

  renew(ttl: number): Promise<boolean> {
    return this.renewMajority(ttl);
  }
}
