import { insertInOrder } from "../../collections/insert-in-order.js";
import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";

/** This rate renews the largest set, of 100,000 keys, within two thirds of the default ttl. */
const renewalsPerSecond = 5_000;
/** This many renewals may be due together without any delay. */
const maxBurst = 10_000;
const msPerRenewal = 1_000 / renewalsPerSecond;
/** Delayed renewals leave in groups, so that backends can batch them. */
const groupMs = 50;
/** After this many renewals, the event loop gets a turn to read their replies and to serve the application. */
const sliceSize = 300;

/**
 * Spreads out the renewals of very many locks. If they came faster than the process or the backend can serve them, they
 * would pile up and be resent, until all of the locks were lost.
 */
export class RenewalPace {
  #nextAt = Number.NEGATIVE_INFINITY;
  #leftInSlice = sliceSize;
  /** The renewals that wait for a later slice, sorted by the end of their lease. */
  readonly #waiting: { readonly order: number; readonly resolve: () => void }[] = [];
  readonly #timer = new DeadlineTimer(() => this.#beginSlice(), { background: true });

  /** Returns when to send a renewal that is due `now`. One that would have to wait beyond `latest` goes at once. */
  reserve(now: number, latest: number): number {
    const pacedAt = Math.max(this.#nextAt, now - maxBurst * msPerRenewal);
    if (pacedAt > latest) return now;
    this.#nextAt = pacedAt + msPerRenewal;
    return Math.max(now, Math.floor(pacedAt / groupMs) * groupMs);
  }

  /**
   * Returns `undefined` if a renewal may start now, and otherwise resolves when it may. The rate alone does not bound a
   * turn of the event loop, because all the renewals that a busy process has fallen behind on are due together.
   */
  waitForSlice(leaseEndsAt: number): Promise<void> | undefined {
    if (this.#leftInSlice > 0) {
      this.#leftInSlice -= 1;
      return undefined;
    }
    if (this.#waiting.length === 0) this.#timer.set(monotonicNow());
    return new Promise((resolve) => insertInOrder(this.#waiting, { order: leaseEndsAt, resolve }));
  }

  #beginSlice(): void {
    const slice = this.#waiting.splice(0, sliceSize);
    this.#leftInSlice = sliceSize - slice.length;
    if (this.#waiting.length > 0) this.#timer.set(monotonicNow());
    for (const { resolve } of slice) resolve();
  }
}
