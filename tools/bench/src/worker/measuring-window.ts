/** The work of one process in a window. */
export interface LoadSample {
  /** Length of the window, ms. */
  readonly span: number;
  /** µs of CPU in it. */
  readonly cpu: number;
  /** Locks that each caller got in it. */
  readonly served: readonly number[];
  /** ms that they waited for. */
  readonly waits: readonly number[];
  /** Locks before, in and after it. */
  readonly total: number;
}

/**
 * The time that counts, between the warm-up and the end of the callers. The callers themselves open and close it: a timer might never come
 * between callers that only wait for promises.
 */
export class MeasuringWindow {
  readonly #start: number;
  readonly #length: number;
  #opened: { readonly at: number; readonly cpu: NodeJS.CpuUsage } | undefined;
  #closed: { readonly span: number; readonly cpu: number } | undefined;
  readonly #served: number[];
  readonly #waits: number[] = [];
  #total = 0;

  /** Times are ms. */
  constructor(callers: number, warmUp: number, length: number) {
    this.#start = performance.now() + warmUp;
    this.#length = length;
    this.#served = Array.from({ length: callers }, () => 0);
  }

  get isOver(): boolean {
    return this.#closed !== undefined;
  }

  /** Counts a lock that a caller asked for, got and gave back. */
  count(caller: number, asked: number, entered: number): void {
    this.#total++;
    const now = performance.now();
    if (this.#opened === undefined) {
      if (now >= this.#start) this.#opened = { at: now, cpu: process.cpuUsage() };
      return;
    }
    // Who still waits when the window closes has waited in it: without these, the longest waits would be missing.
    this.#waits.push(entered - asked);
    if (this.#closed !== undefined) return;
    this.#served[caller] = (this.#served[caller] ?? 0) + 1;
    const span = now - this.#opened.at;
    if (span < this.#length) return;
    const { user, system } = process.cpuUsage(this.#opened.cpu);
    this.#closed = { span, cpu: user + system };
  }

  /** Returns what was counted. To be called when all callers have ended. */
  sample(): LoadSample {
    if (this.#closed === undefined) throw new Error("the window is still open");
    return { ...this.#closed, served: this.#served, waits: this.#waits, total: this.#total };
  }
}
