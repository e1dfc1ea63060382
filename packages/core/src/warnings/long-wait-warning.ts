import type { LockRequest } from "../api/lock-request.js";
import type { Hold } from "../holds/hold.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import { holdsOfProcess } from "../holds/process-holds.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { deadHolder } from "./dead-holder.js";
import { longWait, selfDeadlock, suspiciousTime } from "./self-deadlock.js";
import type { StatusLookup } from "./status-lookup.js";

/**
 * Emits a warning when a long wait is unlikely to end soon, because the holder has died or this process holds the lock
 * itself.
 */
export class LongWaitWarning {
  readonly #holds: HoldRegistry;
  readonly #lookup: StatusLookup;
  readonly #request: LockRequest;
  readonly #lookupTimer = new DeadlineTimer(
    () => {
      void this.#checkHolder();
    },
    { background: true },
  );
  readonly #ownHoldsTimer = new DeadlineTimer(() => this.#checkOwnHolds(), { background: true });
  #since = 0;
  /** The holds of this process that have already caused a warning. */
  readonly #told = new WeakSet<Hold>();
  /** The code of the last warning and the tokens of its holders, used to suppress duplicates. */
  #reported = "";

  constructor(holds: HoldRegistry, lookup: StatusLookup, request: LockRequest) {
    this.#holds = holds;
    this.#lookup = lookup;
    this.#request = request;
  }

  /** Starts the timers. Call it when the lock was denied and a caller begins to wait. */
  start(): void {
    this.#since = monotonicNow();
    this.#lookupTimer.set(this.#since + longWait);
    this.#ownHoldsTimer.set(this.#since + Math.min(longWait, 2 * this.#request.ttl));
  }

  stop(): void {
    this.#lookupTimer.clear();
    this.#ownHoldsTimer.clear();
  }

  /** Checks the holds of this `Locks` instance. That is exact, and needs no request to the backend. */
  #checkOwnHolds(): void {
    let wait = Number.POSITIVE_INFINITY;
    for (const hold of this.#holds.of(this.#request.key)) {
      if (this.#told.has(hold)) continue;
      const left = this.#timeLeft(hold);
      if (left > 0) wait = Math.min(wait, left);
      else {
        this.#told.add(hold);
        this.#holds.emitter.warn(selfDeadlock(hold, this.#waited));
      }
    }
    this.#ownHoldsTimer.set(monotonicNow() + wait);
  }

  get #waited(): number {
    return monotonicNow() - this.#since;
  }

  /** Returns the time left until waiting for this process's own hold counts as a likely deadlock. */
  #timeLeft(hold: Hold): number {
    return suspiciousTime(hold, this.#request.ttl) - Math.min(this.#waited, hold.heldFor);
  }

  /**
   * Looks up the holder on the backend, to detect a dead holder or a hold of another `Locks` instance in this process.
   */
  async #checkHolder(): Promise<void> {
    this.#lookupTimer.set(monotonicNow() + this.#waited);
    const status = await this.#lookup.inspect(this.#request.key);
    if (status === undefined) return;
    const elsewhere = holdsOfProcess(status).find((hold) => hold.context !== this.#holds && this.#timeLeft(hold) <= 0);
    const notice = (await deadHolder(status, this.#lookup)) ?? (elsewhere && selfDeadlock(elsewhere, this.#waited));
    // Warn only once about the same holders.
    const reported = `${notice?.code} ${status.holders.map(({ fencingToken }) => fencingToken).join()}`;
    if (notice === undefined || reported === this.#reported) return;
    this.#reported = reported;
    this.#holds.emitter.warn(notice);
  }
}
