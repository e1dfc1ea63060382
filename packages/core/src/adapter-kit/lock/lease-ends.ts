/** A span of monotonic time. It is empty unless `from` is before `to`. */
export interface Gap {
  /** When the span begins. */
  readonly from: number;
  /** When the span ends. */
  readonly to: number;
}

/** A renewal, and when the lease ends if it takes effect. */
interface PossibleLease {
  readonly ttl: number;
  readonly earliestEnd: number;
  readonly latestEnd: number;
}

/** Tracks when a lease can end as a result of the requests so far, so that the work of a later call stands out. */
export class LeaseEnds {
  /** The confirmed lease ends no later than this. */
  #confirmedEnd: number;
  /** The renewals that were sent after the confirmed one, oldest first. */
  #unconfirmed: readonly PossibleLease[] = [];

  constructor(confirmedEnd: number) {
    this.#confirmedEnd = confirmedEnd;
  }

  /** Records a renewal. Returns a span before its end in which no request so far can make the lease end. */
  add(renewal: PossibleLease): Gap {
    this.#unconfirmed = [...this.#unconfirmed, renewal];
    let from = this.#confirmedEnd;
    let to = Infinity;
    for (const { ttl, earliestEnd, latestEnd } of this.#unconfirmed) {
      if (ttl < renewal.ttl) from = Math.max(from, latestEnd);
      else to = Math.min(to, earliestEnd);
    }
    return { from: Math.min(from, to), to };
  }

  confirm(renewal: PossibleLease, repliedAt: number): void {
    this.#confirmedEnd = repliedAt + renewal.ttl;
    this.#unconfirmed = this.#unconfirmed.slice(this.#unconfirmed.indexOf(renewal) + 1);
  }
}
