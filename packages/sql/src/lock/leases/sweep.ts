import { backoff, delay, monotonicNow } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";

/** The LIMIT of the statements that delete old rows. */
export const sweepBatchSize = 128;
/** How long an attempt waits for a row that a sweep may have locked. A sweep's statement times out after this long. */
export const maxSweepWaitMs = 2_000;
const maxPollDelayMs = 50;

/** Deletes a table's old rows in the background, one batch at a time, until none are left. */
export class Sweep {
  readonly #deleteBatch: () => Promise<number>;
  readonly #usesPerRun: number;
  #useCount = 0;
  #isRequested = false;
  #running: Promise<void> | undefined;

  /** `deleteBatch` resolves with the number of rows that it deleted. */
  constructor(usesPerRun: number, deleteBatch: () => Promise<number>) {
    this.#usesPerRun = usesPerRun;
    this.#deleteBatch = deleteBatch;
  }

  /** Counts an operation that may have left a row behind, and periodically starts a run. Returns true if it did. */
  recordUse(): boolean {
    this.#useCount += 1;
    const isDue = this.#useCount % this.#usesPerRun === 0;
    if (isDue) void this.run();
    return isDue;
  }

  /** Starts a run, or extends the current one. Never rejects. */
  run(): Promise<void> {
    this.#isRequested = true;
    this.#running ??= this.#deleteAll();
    return this.#running;
  }

  async #deleteAll(): Promise<void> {
    for (;;) {
      this.#isRequested = false;
      const startedAt = monotonicNow();
      // No lock depends on the sweep, and the next run deletes what a failure leaves.
      const deletedCount = await this.#deleteBatch().catch(() => 0);
      if (this.#isRequested) continue;
      if (deletedCount < sweepBatchSize) break;
      // The pause leaves the database to the callers for half of the time, and lets an idle process exit.
      await delay(monotonicNow() - startedAt, { background: true });
    }
    this.#running = undefined;
  }
}

/**
 * Paces an attempt whose row may be locked by a sweep of any process, which makes a free lock look taken. It leaves half
 * of the attempt's time for acquiring the lock.
 */
export class SweepWait {
  readonly #waitUntil: number;
  readonly #signal: CallLimits["signal"];
  #pauseCount = 0;

  constructor({ deadline, signal }: CallLimits) {
    const now = monotonicNow();
    this.#waitUntil = now + Math.min(maxSweepWaitMs, (deadline - now) / 2);
    this.#signal = signal;
  }

  get isOver(): boolean {
    return monotonicNow() >= this.#waitUntil || this.#signal?.aborted === true;
  }

  pause(): Promise<void> {
    const delayMs = Math.min(backoff(this.#pauseCount, maxPollDelayMs), this.#waitUntil - monotonicNow());
    this.#pauseCount += 1;
    return delay(delayMs, { signal: this.#signal, background: false });
  }
}
