import type { Claim } from "../contract/claim.js";
import { hadNoEffect } from "../errors/errors.js";
import type { LeaseRestart, LeaseValidity } from "./lease-validity.js";

/**
 * One request to restart a lease. It tells the validity of the lease what becomes of it:
 *
 * - sent: it may take effect at any time, so a shorter ttl is in force already.
 * - overdue: its caller waits no longer. Its answer still counts.
 * - confirmed: it proves the lease from the time at which it was sent.
 * - unanswered: it failed. It proves nothing, but may still take effect.
 * - without effect: it failed, and the error says that it will never take effect.
 */
export class Renewal {
  /** ms that the caller asks for. */
  readonly ttl: number;
  /** True if it leaves less of the lease than was proven before it. */
  readonly shortens: boolean;
  overdue = false;
  readonly #lease: LeaseValidity;
  readonly #restart: LeaseRestart;

  /** Make it just before `send`. `keptTtl`: the ms that the backend keeps, where that is not `ttl`. */
  constructor(lease: LeaseValidity, ttl: number, keptTtl: number = ttl) {
    const before = lease.end;
    this.ttl = ttl;
    this.#lease = lease;
    this.#restart = lease.sending(keptTtl);
    this.shortens = lease.end < before;
  }

  /** Monotonic ms before the request was sent. */
  get askedAt(): number {
    return this.#restart.asked.at;
  }

  /** ms that the lease certainly lasts if this request takes effect: another one on its way may have a shorter ttl. */
  get provenTtl(): number {
    return this.#restart.provenTtl;
  }

  /** Resolves with false when the hold is certainly gone. Rejects when nobody knows. */
  async send(claim: Claim): Promise<boolean> {
    try {
      return (await claim.renew?.(this.ttl)) ?? true;
    } catch (error) {
      if (hadNoEffect(error)) this.#lease.hadNoEffect(this.#restart);
      else this.#lease.unanswered(this.#restart);
      throw error;
    }
  }

  /** Counts the answer as a proof. Returns true unless a newer renewal was confirmed before it. */
  confirm(): boolean {
    return this.#lease.confirmed(this.#restart);
  }
}
