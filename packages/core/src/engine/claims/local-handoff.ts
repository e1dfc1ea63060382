import type { Claim } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { monotonicNow } from "../../time/clock.js";
import { noReplyError, withDeadline } from "../../time/with-deadline.js";
import type { ClaimOptions, Grant } from "./tracked-claim.js";

/** A grant that may be part of a series of hand-offs on the same claim. */
export type LocalGrant = Grant & { readonly handoff?: LocalHandoff | undefined };

/**
 * Issues fencing tokens to waiters in this process that take over a claim one after another, without a request to the
 * backend. The number of hand-offs is limited so that other processes do not starve. This is lock cohorting (Dice,
 * Marathe and Shavit, 2012).
 */
export class LocalHandoff {
  readonly #claim: Claim;
  readonly #options: ClaimOptions;
  #token: FencingToken;
  #remaining: number;
  /** Resolves with true once the backend has promised not to issue the reserved tokens to any other client. */
  #reservation: Promise<boolean> | undefined;

  /** `token` belongs to the first hold, and up to `maxHandoffs` holds may follow it. */
  constructor(claim: Claim, options: ClaimOptions, token: FencingToken, maxHandoffs: number) {
    this.#claim = claim;
    this.#options = options;
    this.#token = token;
    this.#remaining = maxHandoffs;
  }

  /** True if tokens remain and their reservation has been requested. The reservation may still fail. */
  get canHandOff(): boolean {
    return this.#remaining > 0 && this.#reservation !== undefined;
  }

  /** Reserves the tokens at the backend. Called when a local waiter appears; only the first call sends a request. */
  reserve(): void {
    this.#reservation ??= this.#raise(this.#token + BigInt(this.#remaining));
  }

  /** Resolves with the token for the next hold, or with `undefined` if the backend did not confirm the reservation. */
  async next(): Promise<FencingToken | undefined> {
    if (!(await this.#reservation)) return undefined;
    this.#remaining -= 1;
    this.#token += 1n;
    return this.#token;
  }

  async #raise(floor: FencingToken): Promise<boolean> {
    const sentAt = monotonicNow();
    const { key, ttl, backendTimeout } = this.#options;
    const raise = async () => (await this.#claim.raise?.(floor)) ?? false;
    const deadline = sentAt + Math.min(backendTimeout, ttl / 2);
    // Ignoring a failure is safe: tokens from an unconfirmed reservation are never used.
    return withDeadline(raise, deadline, () => noReplyError(key, sentAt), { background: true }).catch(() => false);
  }
}
