import type { Claim } from "./claim.js";

/** What the claims of core's own quorums and migrations tell the engine. An adapter implements none of it. */
export interface CompositeMembers {
  /**
   * For a claim that acquires several backends one after the other, as in a migration. It is set once a failed attempt
   * may have left the claim holding only some of them, which makes those backends refuse other claims. Resolves with
   * true if, as a result, every claim may have been refused although none holds the lock.
   */
  readonly mayBlockWinner?: (() => Promise<boolean>) | undefined;
  /** For a claim that needs several backends: its claim on each of them, so that a ticket can be released on any. */
  readonly backendClaims?: readonly Claim[] | undefined;
  /** True if the claim's members each renew themselves at their own pace. The engine then schedules no `renew`. */
  readonly hasSelfRenewingMembers?: boolean | undefined;
}

/** A claim as the engine sees it: an adapter's, or one of a combinator. */
export type EngineClaim = Claim & CompositeMembers;
