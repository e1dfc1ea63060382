import { countAllocations } from "./process-usage.js";

/** The callers work for `rampUpMs` before the window opens, and the window lasts for `windowMs`. */
export interface Timing {
  readonly rampUpMs: number;
  readonly windowMs: number;
}

/** What one process did in one measurement. */
export interface LoadSample {
  /** The number of critical sections that each caller completed inside the window. */
  readonly served: readonly number[];
  /** The durations of the acquire calls, in ms. */
  readonly waits: readonly number[];
  /** The times from a call to release a contended lock until the next caller held it, in ms. */
  readonly handOffs: readonly number[];
  /** The number of critical sections before, inside and after the window. */
  readonly total: number;
  /** The CPU time for all of those sections, in µs. */
  readonly cpu: number;
  /** The bytes that those sections allocated on the heap. A JVM does not report them. */
  readonly allocated?: number;
  /** How long a burst took, which is then the length of the window. */
  readonly burstMs?: number;
}

/** Counts the critical sections of one process. All processes use the same window, even if their callers starve. */
export class MeasuringWindow {
  readonly #opensAt: number;
  readonly #closesAt: number;
  readonly #cpuAtStart = process.cpuUsage();
  readonly #stopCounting = countAllocations();
  readonly #served: number[];
  readonly #waits: number[] = [];
  readonly #handOffs: number[] = [];
  #total = 0;
  #isOver = false;

  constructor(callers: number, { rampUpMs, windowMs }: Timing) {
    this.#opensAt = performance.now() + rampUpMs;
    this.#closesAt = this.#opensAt + windowMs;
    this.#served = Array.from({ length: callers }, () => 0);
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Records that a caller has just acquired the lock that was released at `releasedAt`. */
  recordHandOff(releasedAt: number): void {
    if (releasedAt >= this.#opensAt && releasedAt < this.#closesAt && !this.#isOver) {
      this.#handOffs.push(performance.now() - releasedAt);
    }
  }

  /** Records a completed critical section. */
  record(caller: number, waitMs: number): void {
    this.#total++;
    const now = performance.now();
    if (now < this.#opensAt) return;
    // A wait that ends after the window still counts, or the longest waits would be missing.
    this.#waits.push(waitMs);
    if (now < this.#closesAt) this.#served[caller] = (this.#served[caller] ?? 0) + 1;
    else this.#isOver = true;
  }

  /** Call this after all callers have finished. */
  sample(): LoadSample {
    const { user, system } = process.cpuUsage(this.#cpuAtStart);
    return {
      served: this.#served,
      waits: this.#waits,
      handOffs: this.#handOffs,
      total: this.#total,
      cpu: user + system,
      allocated: this.#stopCounting(),
    };
  }
}
