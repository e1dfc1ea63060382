import type { ClaimRequest } from "../../contract/claim-request.js";
import type { SessionClaim } from "../../contract/claim.js";
import type { Signal } from "../../contract/signal.js";
import { QuorumClaim } from "./quorum-claim.js";
import type { QuorumMembers } from "./quorum-members.js";

/** A quorum claim in which at least one member uses sessions. It renews the leases of the other members itself. */
export class SessionQuorumClaim extends QuorumClaim implements SessionClaim {
  declare readonly lost: Signal;

  constructor(quorumMembers: QuorumMembers, request: ClaimRequest) {
    super(quorumMembers, request, true);
  }

  get ttl(): number {
    return Math.max(this.request.ttl, ...this.heldClaims.map(({ claim }) => claim.ttl ?? this.request.ttl));
  }

  certainUntil(): number {
    return this.majorityCertainUntil;
  }
}
