import type { MongoClient, TopologyDescription } from "mongodb";

/** The driver's default, which also stands in for a pool without a limit. */
const defaultPoolSize = 100;
const limiters = new WeakMap<MongoClient, RequestLimiter>();

/** A request's place in the limiter. */
export interface Slot {
  /** Resolves when the request may be sent. */
  readonly granted: Promise<void>;
  /** Gives up the slot, or the wait for it. May be called more than once. */
  free(): void;
}

/**
 * Limits dlock's requests in flight, each of which occupies a connection of the client's pool. Renewals go first, and a
 * quarter of the slots is reserved for them, so that a burst of other calls cannot cost a holder its lock.
 */
export class RequestLimiter {
  readonly #maxRequests: number;
  readonly #maxWithoutReserve: number;
  // Each request is represented by the function that starts it.
  readonly #inFlight = new Set<() => void>();
  readonly #waitingRenewals = new Set<() => void>();
  readonly #waitingOthers = new Set<() => void>();

  /** Returns the limiter that all providers on this client share. `poolShare` is the fraction that they may use. */
  static of(client: MongoClient, poolShare: number): RequestLimiter {
    const limiter = limiters.get(client) ?? new RequestLimiter(client, poolShare);
    limiters.set(client, limiter);
    return limiter;
  }

  private constructor(client: MongoClient, poolShare: number) {
    this.#maxRequests = Math.ceil((client.options.maxPoolSize || defaultPoolSize) * poolShare);
    this.#maxWithoutReserve = Math.max(1, Math.floor(this.#maxRequests * 0.75));
    client.on("topologyDescriptionChanged", ({ previousDescription, newDescription }) => {
      const previous = primaryOf(previousDescription);
      if (previous === undefined || previous === primaryOf(newDescription)) return;
      // Each server has its own pool, so requests that hang on the old primary must not hold back those for the next.
      this.#inFlight.clear();
      this.#startWaiting();
    });
  }

  request(isRenewal: boolean): Slot {
    const waiting = isRenewal ? this.#waitingRenewals : this.#waitingOthers;
    let start: () => void;
    const granted = new Promise<void>((resolve) => {
      start = resolve;
      waiting.add(start);
    });
    const free = (): void => {
      waiting.delete(start);
      this.#inFlight.delete(start);
      this.#startWaiting();
    };
    this.#startWaiting();
    return { granted, free };
  }

  #startWaiting(): void {
    this.#startUpTo(this.#maxRequests, this.#waitingRenewals);
    this.#startUpTo(this.#maxWithoutReserve, this.#waitingOthers);
  }

  #startUpTo(maxInFlight: number, waiting: Set<() => void>): void {
    for (const start of waiting) {
      if (this.#inFlight.size >= maxInFlight) return;
      waiting.delete(start);
      this.#inFlight.add(start);
      start();
    }
  }
}

function primaryOf({ servers }: TopologyDescription): string | undefined {
  return [...servers.values()].find(({ type }) => type === "RSPrimary")?.address;
}
