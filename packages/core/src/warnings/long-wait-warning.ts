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
 * Warns people who wait long for a lock that will not be free soon, because its holder has died or is a section of this
 * very process.
 */
export class LongWaitWarning {
  readonly #holds: HoldRegistry;
  readonly #lookup: StatusLookup;
  readonly #request: LockRequest;
  readonly #lookupTimer = new DeadlineTimer(() => void this.#checkHolder(), { background: true });
  readonly #ownHoldsTimer = new DeadlineTimer(() => this.#checkOwnHolds(), { background: true });
  /** Monotonic ms at which the wait began. */
  #since = 0;
  /** The holds of this process that a warning was given about. */
  readonly #told = new WeakSet<Hold>();
  /** The warning that was given last, and the holders that it was about. */
  #reported = "";

  constructor(holds: HoldRegistry, lookup: StatusLookup, request: LockRequest) {
    this.#holds = holds;
    this.#lookup = lookup;
    this.#request = request;
  }

  /** Starts when the lock was refused, and somebody waits for its holder. */
  start(): void {
    this.#since = monotonicNow();
    this.#lookupTimer.set(this.#since + longWait);
    this.#ownHoldsTimer.set(this.#since + Math.min(longWait, 2 * this.#request.ttl));
  }

  stop(): void {
    this.#lookupTimer.clear();
    this.#ownHoldsTimer.clear();
  }

  /** Looks at the holds of these locks: exact, and without a question to the backend. */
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

  /** ms until it is likely that this call waits in vain for a hold of its own process. */
  #timeLeft(hold: Hold): number {
    return suspiciousTime(hold, this.#request.ttl) - Math.min(this.#waited, hold.heldFor);
  }

  /** Asks the backend for the holder, which may have died, or belong to other locks of this process. */
  async #checkHolder(): Promise<void> {
    this.#lookupTimer.set(monotonicNow() + this.#waited);
    const status = await this.#lookup.inspect(this.#request.key);
    if (status === undefined) return;
    const elsewhere = holdsOfProcess(status).find((hold) => hold.context !== this.#holds && this.#timeLeft(hold) <= 0);
    const notice = (await deadHolder(status, this.#lookup)) ?? (elsewhere && selfDeadlock(elsewhere, this.#waited));
    // One warning about the same holders is enough.
    const reported = `${notice?.code} ${status.holders.map(({ fencingToken }) => fencingToken).join()}`;
    if (notice === undefined || reported === this.#reported) return;
    this.#reported = reported;
    this.#holds.emitter.warn(notice);
  }
}
