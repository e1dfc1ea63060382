import type { Claim } from "../contract/claim.js";
import type { FencingToken } from "../contract/fencing-token.js";
import { monotonicNow } from "../time/clock.js";
import { silenceError, withDeadline } from "../time/with-deadline.js";
import type { ClaimTerms, Grant } from "./tracked-claim.js";

/** A grant that may be one of several on the same claim. */
export type LocalGrant = Grant & { readonly handoff?: LocalHandoff | undefined };

/**
 * The fencing tokens for the holds of this process that may follow one another on the same claim, without a request to
 * the backend. Their number is limited, so that other processes get their turn: the idea is that of lock cohorting (Dice,
 * Marathe and Shavit, 2012).
 */
export class LocalHandoff {
  readonly #claim: Claim;
  readonly #terms: ClaimTerms;
  #token: FencingToken;
  #left: number;
  /** Resolves with true when the backend gives the tokens to nobody else. */
  #reserved: Promise<boolean> | undefined;

  /** `token`: that of the first hold. `count`: the number of holds that may follow. */
  constructor(claim: Claim, terms: ClaimTerms, token: FencingToken, count: number) {
    this.#claim = claim;
    this.#terms = terms;
    this.#token = token;
    this.#left = count;
  }

  /** True if another hold may follow, as soon as the backend has confirmed its token. */
  get promising(): boolean {
    return this.#left > 0 && this.#reserved !== undefined;
  }

  /** Asks the backend for the tokens, once: somebody waits for the lock while it is held. */
  reserve(): void {
    this.#reserved ??= this.#raise(this.#token + BigInt(this.#left));
  }

  /** Resolves with the token of the hold that follows, or with `undefined` when the backend has not confirmed it. */
  async next(): Promise<FencingToken | undefined> {
    if (!(await this.#reserved)) return undefined;
    this.#left -= 1;
    this.#token += 1n;
    return this.#token;
  }

  async #raise(floor: FencingToken): Promise<boolean> {
    const since = monotonicNow();
    const { key, ttl, backendTimeout } = this.#terms;
    const raise = async () => (await this.#claim.raise?.(floor)) ?? false;
    const deadline = since + Math.min(backendTimeout, ttl / 2);
    // A token that is reserved without an answer is never used.
    return withDeadline(raise, deadline, () => silenceError(key, since), { background: true }).catch(() => false);
  }
}
