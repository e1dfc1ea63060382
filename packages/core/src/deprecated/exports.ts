// Deprecated aliases for exports of `@dlock/core` that have been renamed or moved. They keep existing programs working.
import type { KeepAliveListener, KeepAliveTerms } from "../engine/renewal/keep-alive.js";
import type { Claim } from "../contract/claim.js";
import { checkRequest, type ClaimRequest } from "../contract/claim-request.js";
import type { Guarantees } from "../contract/guarantees.js";
import { Instant } from "../time/instant.js";
import { KeepAlive } from "./keep-alive.js";

export type {
  /** @deprecated Use `CallInfo`. */
  CallInfo as AboutCall,
  /** @deprecated Use `HoldInfo`. */
  HoldInfo as AboutHold,
} from "../api/events.js";
export type {
  /** @deprecated Use `BackendSource`. */
  BackendSource as Where,
} from "../backends/backend.js";
export type {
  /** @deprecated Use `BackendConfig`. */
  BackendConfig as Entry,
  /** @deprecated Use `BackendRef`. */
  BackendRef as Member,
} from "../config/config.js";

export type {
  /** @deprecated Use `KeepAliveListener` of `@dlock/core/adapter`. */
  KeepAliveListener as TenureListener,
  /** @deprecated Use `KeepAliveTerms` of `@dlock/core/adapter`. */
  KeepAliveTerms as TenureTerms,
} from "../engine/renewal/keep-alive.js";
export type {
  /** @deprecated Use `BaseClaim` of `@dlock/core/adapter`. */
  BaseClaim,
  /** @deprecated Use `Claim` of `@dlock/core/adapter`. */
  Claim,
  /** @deprecated Use `LeaseClaim` of `@dlock/core/adapter`. */
  LeaseClaim,
  /** @deprecated Use `SessionClaim` of `@dlock/core/adapter`. */
  SessionClaim,
} from "../contract/claim.js";
export type {
  /** @deprecated Use `ClaimRequest` of `@dlock/core/adapter`. */
  ClaimRequest,
} from "../contract/claim-request.js";
export type {
  /** @deprecated Use `ProviderContext` of `@dlock/core/adapter`. */
  ProviderContext,
  /** @deprecated Use `ProviderEntry` of `@dlock/core/adapter`. */
  ProviderEntry,
  /** @deprecated Use `ProviderFactory` of `@dlock/core/adapter`. */
  ProviderFactory,
} from "../contract/provider.js";
export {
  /** @deprecated Use `checkDuration` of `@dlock/core/adapter`. */
  checkDuration,
  /** @deprecated Use `checkFields` of `@dlock/core/adapter`. */
  checkFields,
  /** @deprecated Use `checkOneOf` of `@dlock/core/adapter`. */
  checkOneOf,
} from "../contract/check.js";
export {
  /** @deprecated Use `checkKey` of `@dlock/core/adapter`. */
  checkKey,
  /** @deprecated Use `checkText` of `@dlock/core/adapter`. */
  checkText,
} from "../contract/text.js";
export {
  /** @deprecated Use `asLockError` of `@dlock/core/adapter`. */
  asLockError,
  /** @deprecated Use `hadNoEffect` of `@dlock/core/adapter`. */
  hadNoEffect,
  /** @deprecated Use `isRetryable` of `@dlock/core/adapter`. */
  isRetryable,
} from "../errors/classify.js";
export {
  /** @deprecated Use `backoff` of `@dlock/core/adapter`. */
  backoff,
} from "../time/delay.js";
export {
  /** @deprecated Use `monotonicNow` of `@dlock/core/adapter`. */
  monotonicNow,
} from "../time/clock.js";
export {
  /** @deprecated Use `delay` of `@dlock/core/adapter`. */
  delay as pause,
} from "../time/delay.js";
export {
  /** @deprecated Use `withDeadline` of `@dlock/core/adapter`. */
  withDeadline as settleBy,
} from "../time/with-deadline.js";

/** @deprecated Use `checkRequest` of `@dlock/core/adapter`. */
export function requireModes(guarantees: Guarantees, request: Pick<ClaimRequest, "key" | "mode" | "limit">): void {
  checkRequest(guarantees, { owner: "unchecked", ...request });
}

/** @deprecated Use `Instant` of `@dlock/core/adapter`. */
export class Moment extends Instant {
  get sleptSince(): boolean {
    return this.suspendedSince;
  }
}

/** @deprecated Use `KeepAlive` of `@dlock/core/adapter`. */
export class Tenure extends KeepAlive {
  constructor(claim: Claim, asked: Moment, terms: KeepAliveTerms, listener?: KeepAliveListener) {
    super(claim, { asked }, terms, listener);
  }
}
