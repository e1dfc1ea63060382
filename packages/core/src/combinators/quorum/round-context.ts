import type { ClaimRequest } from "../../contract/claim-request.js";
import type { PendingReleases } from "../pending-releases.js";
import type { QuorumMember } from "./quorum-members.js";

/** What the rounds of one quorum claim share. It offers no way to reach another round's claims. */
export interface RoundContext {
  readonly request: ClaimRequest;
  readonly members: readonly QuorumMember[];
  /** How many members must grant the lock, and keep it. It changes only between two holds. */
  needed: number;
  /** The timeout for one request to one member. */
  readonly callTimeoutMs: number;
  /** True if the members' leases are renewed here, because core does not renew a session claim. */
  readonly renewsLeases: boolean;
  /** `undefined` if no member can report a lost hold. */
  readonly lost: AbortController | undefined;
  /** By member. The entries are created on first use, because the fast path needs none. */
  readonly releases: PendingReleases[];
  /** True once the claim has met another client, on any member or in the queue. */
  isContended: boolean;
  /** The holder that a majority reported in the most recent lost round. */
  holder: string | undefined;
}
