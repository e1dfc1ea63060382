import { now } from "./clock.js";
import { StallMonitor } from "./stall-monitor.js";
import { stalledTime } from "./stall.js";

/**
 * Measures elapsed time, excluding machine stalls. It gets the stalls from the `StallMonitor` and, on Linux, from the
 * time that this thread waited for a CPU.
 */
export class Stopwatch {
  readonly #since = now();
  readonly #monitor = StallMonitor.get();
  readonly #queued = this.#monitor.queued();

  /** Resolves with the milliseconds since the stopwatch was created, minus the time lost to stalls. */
  async elapsed(): Promise<number> {
    const to = now();
    const raw = to - this.#since;
    const own = this.#monitor.queued() - this.#queued;
    const lost = stalledTime(await this.#monitor.stalls(this.#since, to, "sleepers"), this.#since, to);
    return raw - Math.min(raw, Math.max(own, lost));
  }

  /**
   * Resolves with true if `ms` have elapsed, excluding stalls. It is cheap to call until `ms` of real time have passed.
   */
  async passed(ms: number): Promise<boolean> {
    return now() - this.#since >= ms && (await this.elapsed()) >= ms;
  }
}
