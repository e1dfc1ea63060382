import { monotonicNow } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import type { ConnectionWait } from "./connection-queue.js";

/** How long a renewal waits for an ordinary connection before it opens the reserved one. */
const reserveAfterMs = 250;
/** How long a call with `stepTimeoutMs` stays in the queue. */
const maxQueuedMs = 30_000;
const maxReplyMarginMs = 500;

/** Returns the deadline for a connection attempt or statement that begins now. */
export function stepDeadline({ deadline, stepTimeoutMs }: CallLimits): number {
  return stepTimeoutMs === undefined ? deadline : monotonicNow() + stepTimeoutMs;
}

/** The time limits of one call while it waits for a connection from the pool. */
export class ConnectionRequest {
  readonly #limits: CallLimits;
  readonly since: number = monotonicNow();
  #deadline: number;
  #mayUseReserve = false;
  #hasTriedReserve = false;
  #hasQueued = false;

  constructor(limits: CallLimits) {
    this.#limits = limits;
    this.#deadline = stepDeadline(limits);
  }

  get isRenewal(): boolean {
    return this.#limits.slowAt !== undefined;
  }

  /** The deadline for opening a connection. */
  get deadline(): number {
    return this.#deadline;
  }

  get mayUseReserve(): boolean {
    return this.#mayUseReserve;
  }

  get hasTriedReserve(): boolean {
    return this.#hasTriedReserve;
  }

  get isOutOfTime(): boolean {
    return monotonicNow() >= this.#giveUpAt;
  }

  /**
   * Decides whether the call may open the reserved connection by now. The result is stored, so that the decision to
   * wait and the length of that wait rest on the same reading of the clock.
   */
  updateReserveAccess(): void {
    this.#mayUseReserve = monotonicNow() >= this.#reserveAt;
  }

  recordOpening(): void {
    this.#hasTriedReserve = this.#mayUseReserve;
  }

  /** Time in the queue does not count against `stepTimeoutMs`. */
  recordQueued(): void {
    this.#hasQueued = true;
    this.#deadline = stepDeadline(this.#limits);
  }

  waitOptions(deadline: number): ConnectionWait {
    return { urgent: this.isRenewal, deadline, signal: this.#limits.signal, background: true };
  }

  /** Describes the wait in a full pool. A renewal wakes up early, to open the reserved connection. */
  fullPoolWaitOptions(): ConnectionWait {
    const deadline = this.#mayUseReserve ? this.#giveUpAt : Math.min(this.#giveUpAt, this.#reserveAt);
    return { ...this.waitOptions(deadline), since: this.since, keepsPlace: this.#hasQueued };
  }

  get #reserveAt(): number {
    const { slowAt, failFast } = this.#limits;
    if (slowAt === undefined) return Number.POSITIVE_INFINITY;
    return failFast ? this.since : Math.min(slowAt, this.since + reserveAfterMs);
  }

  /**
   * When the call leaves the queue: somewhat before its deadline, to leave time for a reply. Under overload, a
   * connection always goes to the call that is closest to giving up. Without that margin, every statement would time
   * out and destroy its connection. Renewals need no margin, because they go first.
   */
  get #giveUpAt(): number {
    const { deadline, stepTimeoutMs } = this.#limits;
    if (stepTimeoutMs !== undefined) return this.since + maxQueuedMs;
    if (this.isRenewal) return deadline;
    return deadline - Math.min(maxReplyMarginMs, (deadline - this.since) / 4);
  }
}
