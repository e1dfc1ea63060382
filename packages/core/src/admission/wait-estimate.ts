import { monotonicNow } from "../time/clock.js";
import type { Turn } from "./backlog.js";

/** A shorter wait says too little about the speed of the backlog to refuse a first call. */
const minMeasuredWaitMs = 100;
/**
 * Each dropped call makes the refusals stricter for this long. Refusals do not count, or they would sustain themselves
 * among callers that retry. One unlucky call must not get hundreds of others refused either.
 */
const sheddingPerDropMs = 25;
const maxSheddingMs = 2_000;

/**
 * Predicts whether a new call would run out of time in the backlog. Keeping such calls until then takes so much CPU time
 * that a surge would leave none for the others.
 */
export class WaitEstimate {
  #sentCount = 0;
  #lastMsPerTurn = 0;
  /** One stall distorts a measurement, so this is the lower of two that do not overlap. */
  #confirmedMsPerTurn = 0;
  #sheddingUntil = Number.NEGATIVE_INFINITY;
  /** The longest `waitTimeout` that a call has missed in this overload. It proves nothing about a much longer one. */
  #missedTimeoutMs = 0;

  /** `ahead` is the number of new attempts in the backlog. */
  recordArrival(turn: Turn, ahead: number): void {
    if (ahead === 0) this.#confirmedMsPerTurn = 0;
    turn.sentBefore = this.#sentCount;
    turn.earlierMsPerTurn = this.#lastMsPerTurn;
  }

  recordSent(turn: Turn, inFlight: number, now: number): void {
    const waitedMs = now - turn.since;
    this.#sentCount += 1;
    // Replies come in batches, so even the first in line may wait as long as a whole window takes.
    this.#lastMsPerTurn = waitedMs / Math.max(inFlight, this.#sentCount - turn.sentBefore);
    this.#confirmedMsPerTurn = waitedMs < minMeasuredWaitMs ? 0 : Math.min(this.#lastMsPerTurn, turn.earlierMsPerTurn);
  }

  /** Records that a call has run out of time, which proves the overload. */
  recordDrop(waitTimeout: number): void {
    const now = monotonicNow();
    this.#missedTimeoutMs = now < this.#sheddingUntil ? Math.max(this.#missedTimeoutMs, waitTimeout) : waitTimeout;
    this.#sheddingUntil = Math.min(Math.max(now, this.#sheddingUntil) + sheddingPerDropMs, now + maxSheddingMs);
  }

  isHopeless(ahead: number, waitTimeout: number): boolean {
    const isOverloadProven = monotonicNow() < this.#sheddingUntil && waitTimeout < 2 * this.#missedTimeoutMs;
    if (isOverloadProven) return ahead * this.#lastMsPerTurn > waitTimeout / 3;
    return ahead * this.#confirmedMsPerTurn > waitTimeout;
  }
}
