import { leaseEnd } from "../engine/renewal/lease-validity.js";
import { monotonicNow } from "../time/clock.js";

/** One renewal of a quorum or migration, which is sent to each of its members. */
export interface CombinedRenewal {
  readonly ttl: number;
  /** The monotonic time until which the caller will trust the lease if this renewal succeeds. */
  trustedUntil: number;
}

/**
 * The renewals that the caller of a quorum or migration is waiting for. `KeepAlive` knows that they overlap, and trusts
 * none of them for longer than the shortest would leave. A member has to prove only that much. Otherwise a longer
 * renewal that overlaps a shorter one would prove nothing, and on a slow link the lock would be lost.
 */
export class PendingRenewals {
  readonly #renewals = new Set<CombinedRenewal>();

  /** Calls `send`, and counts the renewal as pending until its result settles. */
  async track(ttl: number, send: (renewal: CombinedRenewal) => Promise<boolean>): Promise<boolean> {
    const sentAt = monotonicNow();
    let shortestTtl = ttl;
    for (const other of this.#renewals) {
      other.trustedUntil = Math.min(other.trustedUntil, leaseEnd(sentAt, ttl));
      shortestTtl = Math.min(shortestTtl, other.ttl);
    }
    const renewal = { ttl, trustedUntil: leaseEnd(sentAt, shortestTtl) };
    this.#renewals.add(renewal);
    try {
      return await send(renewal);
    } finally {
      this.#renewals.delete(renewal);
    }
  }
}
