import type { Settings } from "./leader-options.js";

/**
 * The pause between two terms of a task, with exponential backoff. A process whose task keeps failing stays away for
 * longer each time, so that another process gets the lock, and so that an outage does not flood the log.
 */
export class Backoff {
  readonly #settings: Settings;
  #nextFailurePauseMs: number;

  constructor(settings: Settings) {
    this.#settings = settings;
    this.#nextFailurePauseMs = settings.retry;
  }

  /** Records the end of a term, and returns the pause before the next campaign. */
  pauseAfter({ hasFailed, lastedMs }: TermOutcome): number {
    const { lease, retry } = this.#settings;
    if (lastedMs >= lease) this.#nextFailurePauseMs = retry;
    if (!hasFailed) return retry;
    const pauseMs = this.#nextFailurePauseMs;
    this.#nextFailurePauseMs = Math.min(lease, 2 * pauseMs);
    return pauseMs;
  }
}

/** How the task of a term has ended. */
export interface TermOutcome {
  /** True if the task threw or returned while it still led, and had not been asked to stop. */
  readonly hasFailed: boolean;
  readonly lastedMs: number;
}
