import { getEventListeners } from "node:events";
import { setImmediate } from "node:timers/promises";

/** Detects listeners that were leaked on the process or on a signal. */
export class ListenerLeakDetector {
  readonly #signal: AbortSignal;
  readonly #before: number;

  private constructor(signal: AbortSignal) {
    this.#signal = signal;
    this.#before = countProcessListeners();
  }

  static async of(signal: AbortSignal): Promise<ListenerLeakDetector> {
    // Loading the program and the first use of a terminal also add listeners, so the baseline must include those.
    await setImmediate([process.stdout, process.stderr]);
    return new ListenerLeakDetector(signal);
  }

  /** Describes the listeners that were added and not removed. Returns `undefined` if there are none. */
  describeLeaks(): string | undefined {
    const [ofSignal, ofProcess] = [
      getEventListeners(this.#signal, "abort").length,
      countProcessListeners() - this.#before,
    ];
    if (ofSignal === 0 && ofProcess === 0) return undefined;
    return `${ofSignal} listeners on the signal, ${ofProcess} more on the process`;
  }
}

function countProcessListeners(): number {
  return process.eventNames().reduce((sum, name) => sum + process.listenerCount(name), 0);
}
