/** This rate renews the largest set, of 100,000 keys, within two thirds of the default ttl. */
const renewalsPerSecond = 5_000;
/** This many renewals may be due together without any delay. */
const maxBurst = 10_000;
const msPerRenewal = 1_000 / renewalsPerSecond;
/** Delayed renewals leave in groups, so that backends can batch them. */
const groupMs = 50;

/**
 * Spreads out the renewals of very many locks. If they came faster than the process or the backend can serve them, they
 * would pile up and be resent, until all of the locks were lost.
 */
export class RenewalPace {
  #nextAt = Number.NEGATIVE_INFINITY;

  /** Returns when to send a renewal that is due `now`. One that would have to wait beyond `latest` goes at once. */
  reserve(now: number, latest: number): number {
    const pacedAt = Math.max(this.#nextAt, now - maxBurst * msPerRenewal);
    if (pacedAt > latest) return now;
    this.#nextAt = pacedAt + msPerRenewal;
    return Math.max(now, Math.floor(pacedAt / groupMs) * groupMs);
  }
}
