import { getEventListeners } from "node:events";
import { setImmediate } from "node:timers/promises";

/** Compares the number of listeners of this process and of a signal with an earlier state. */
export class Listeners {
  readonly #signal: AbortSignal;
  readonly #before: number;

  private constructor(signal: AbortSignal) {
    this.#signal = signal;
    this.#before = toProcess();
  }

  static async of(signal: AbortSignal): Promise<Listeners> {
    // Loading the program, and the first use of a terminal, add listeners too. They must be counted from the beginning.
    await setImmediate([process.stdout, process.stderr]);
    return new Listeners(signal);
  }

  /** Returns a description of the listeners that were added and not removed, or undefined if there are none. */
  left(): string | undefined {
    const [ofSignal, ofProcess] = [getEventListeners(this.#signal, "abort").length, toProcess() - this.#before];
    if (ofSignal === 0 && ofProcess === 0) return undefined;
    return `${ofSignal} listeners to a signal, ${ofProcess} more to the process`;
  }
}

function toProcess(): number {
  return process.eventNames().reduce((sum, name) => sum + process.listenerCount(name), 0);
}
