import { DeadlineTimer } from "../time/deadline-timer.js";
import { monotonicNow } from "../time/clock.js";

interface Refusal {
  readonly error: Error;
  readonly reject: (error: Error) => void;
}

/** Rejects calls after a turn of the event loop. A caller that retries in a loop would otherwise block all replies. */
export class Refusals {
  readonly #pending: Refusal[] = [];
  readonly #timer = new DeadlineTimer(() => this.#rejectPending(), { background: false });

  refuse(error: Error): Promise<never> {
    if (this.#pending.length === 0) this.#timer.set(monotonicNow() + 1);
    return new Promise((_, reject) => {
      this.#pending.push({ error, reject });
    });
  }

  #rejectPending(): void {
    for (const { error, reject } of this.#pending.splice(0)) reject(error);
  }
}
