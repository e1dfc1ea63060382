import { now } from "./clock.js";

/** One step can use up this share of a limit, or `minStepCapMs` if that is more. */
const maxStepShare = 1 / 20;
const minStepCapMs = 50;

/**
 * Counts a time limit down in steps, each of which must include a round trip to the backend. However long a step takes,
 * it uses up only a small part of the limit, so a pause of the server or of this process cannot exhaust it.
 */
export class Countdown {
  readonly maxStepMs: number;
  #remainingMs: number;
  #lastStepAt = now();

  constructor(limitMs: number) {
    this.#remainingMs = limitMs;
    this.maxStepMs = Math.max(minStepCapMs, limitMs * maxStepShare);
  }

  get isOver(): boolean {
    return this.#remainingMs <= 0;
  }

  /** Call this after each round trip. */
  step(): void {
    const at = now();
    this.#remainingMs -= Math.min(at - this.#lastStepAt, this.maxStepMs);
    this.#lastStepAt = at;
  }
}
