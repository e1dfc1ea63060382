import type { LockProvider, ProviderNotice } from "../contract/provider.js";

/**
 * The option by which `once` and `runNow` give `tryWithLock` a `TryPlan`. As a symbol it is no part of the public API, it passes
 * through wrappers of `Locks`, and the `Locks` of another copy of this package ignore it.
 */
export const tryPlan: unique symbol = Symbol("tryPlan");

/** Turns a single try into the try of a job, which no other call repeats before the next tick. Times are monotonic ms. */
export interface TryPlan {
  /** The claim retries until this time after a request whose outcome is unknown. */
  readonly retryUntil: number;
  /** After this time, a free lock no longer proves that the job has not run, so a refusal is not checked again. */
  readonly recheckUntil: number;
  /** Called after each refusal. Resolves with true if the claim should try again. A rejection ends the call. */
  onRefusal(refusal: Refusal): Promise<boolean>;
}

/** A try that found its lock held. */
export interface Refusal {
  readonly provider: LockProvider;
  /** The whole key, prefix included. */
  readonly key: string;
  /** Sends a request that is safe to repeat, and retries it until `retryUntil`. Rejects with errors of dlock only. */
  send<Reply>(request: () => Promise<Reply>): Promise<Reply>;
  warn(notice: ProviderNotice): void;
}
