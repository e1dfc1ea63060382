import type { LockRequest } from "../api/lock-request.js";
import type { Hold } from "../holds/hold.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import { holdsOfProcess } from "../holds/process-holds.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { deadHolderWarning } from "./dead-holder.js";
import { longWaitMs, selfDeadlockWarning, suspicionThresholdMs } from "./self-deadlock.js";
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
  #waitingSince = 0;
  /** The holds of this process that have already caused a warning. */
  readonly #reportedHolds = new WeakSet<Hold>();
  /** The code of the last warning and the tokens of its holders, used to suppress duplicates. */
  #lastReport = "";

  constructor(holds: HoldRegistry, lookup: StatusLookup, request: LockRequest) {
    this.#holds = holds;
    this.#lookup = lookup;
    this.#request = request;
  }

  /** Starts the timers. Call it when the lock was denied and a caller begins to wait. */
  start(): void {
    this.#waitingSince = monotonicNow();
    this.#lookupTimer.set(this.#waitingSince + longWaitMs);
    this.#ownHoldsTimer.set(this.#waitingSince + Math.min(longWaitMs, 2 * this.#request.ttl));
  }

  stop(): void {
    this.#lookupTimer.clear();
    this.#ownHoldsTimer.clear();
  }

  /** Checks the holds of this `Locks` instance. That is exact, and needs no request to the backend. */
  #checkOwnHolds(): void {
    const ownHolds = this.#holds.of(this.#request.key);
    if (ownHolds.length > 0 && !this.#fillsLimit(ownHolds)) {
      this.#ownHoldsTimer.set(monotonicNow() + longWaitMs);
      return;
    }
    let wait = Number.POSITIVE_INFINITY;
    for (const hold of ownHolds) {
      if (this.#reportedHolds.has(hold)) continue;
      const remainingMs = this.#timeUntilSuspect(hold);
      if (remainingMs > 0) {
        wait = Math.min(wait, remainingMs);
      } else {
        this.#reportedHolds.add(hold);
        this.#holds.emitter.warn(selfDeadlockWarning(hold, this.#waitedMs));
      }
    }
    this.#ownHoldsTimer.set(monotonicNow() + wait);
  }

  /** A wait for a semaphore is no deadlock while another process has a permit that it can return. */
  #fillsLimit(holds: readonly Hold[]): boolean {
    return holds.length >= this.#request.limit;
  }

  get #waitedMs(): number {
    return monotonicNow() - this.#waitingSince;
  }

  /** Returns the time left until waiting for this process's own hold counts as a likely deadlock. */
  #timeUntilSuspect(hold: Hold): number {
    // A hold from an earlier release of this package has no `usedFor`.
    return suspicionThresholdMs(hold, this.#request.ttl) - Math.min(this.#waitedMs, hold.usedFor ?? hold.heldFor);
  }

  /**
   * Looks up the holder on the backend, to detect a dead holder or a hold of another `Locks` instance in this process.
   */
  async #checkHolder(): Promise<void> {
    this.#lookupTimer.set(monotonicNow() + this.#waitedMs);
    const status = await this.#lookup.inspect(this.#request.key);
    if (status === undefined) return;
    const processHolds = holdsOfProcess(status);
    const elsewhere = processHolds.find(
      (hold) => this.#fillsLimit(processHolds) && hold.context !== this.#holds && this.#timeUntilSuspect(hold) <= 0,
    );
    const notice =
      (await deadHolderWarning(status, this.#lookup)) ?? (elsewhere && selfDeadlockWarning(elsewhere, this.#waitedMs));
    // Warn only once about the same holders.
    const reported = `${notice?.code} ${status.holders.map(({ fencingToken }) => fencingToken).join()}`;
    if (notice === undefined || reported === this.#lastReport) return;
    this.#lastReport = reported;
    this.#holds.emitter.warn(notice);
  }
}
