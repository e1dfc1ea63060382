import { setImmediate } from "node:timers";
import FakeTimers from "@sinonjs/fake-timers";

/** The clock of the library counts whole units, and a round trip may take less than a millisecond. */
const unitsPerMs = 1_000;
/** The library fires a longer timer immediately, as Node does. This is 35 minutes, and no run lasts that long. */
const maxUnits = 2 ** 31 - 1;
/** Node runs all promise reactions between two immediates, also within one turn of its event loop. */
const stepsPerTurn = 100;
const realImmediate = setImmediate;

/** A callback that is due on a machine. */
export interface Timer {
  cancel(): void;
}

/**
 * The event loop of all machines. It runs one callback at a time, and all promise reactions that follow from it, before
 * the next one. Machines share no promises, so every reaction belongs to the machine of that callback.
 */
export class Scheduler {
  readonly #clock = FakeTimers.createClock(0);
  /** Callbacks that run before any time passes. */
  readonly #ready: (() => void)[] = [];
  /** The machine of the scenario itself. Its clock is the true time, and no fault hits it. */
  readonly director: Machine = new Machine(this, "scenario", { rate: 1, skewMs: 0 });
  /** The machine whose code is running. */
  current: Machine = this.director;

  /** The true time in ms since the start of the run. */
  get now(): number {
    return this.#clock.now / unitsPerMs;
  }

  /** Calls back after `ms` of true time, and returns the function that cancels this. */
  schedule(ms: number, callback: () => void): () => void {
    const id = this.#clock.setTimeout(callback, Math.min(maxUnits, Math.ceil(ms * unitsPerMs)));
    return () => this.#clock.clearTimeout(id);
  }

  runNext(callbacks: readonly (() => void)[]): void {
    this.#ready.push(...callbacks);
  }

  /** Resolves when no callback is left, or when `shouldStop` returns true. Rejects if a callback throws. */
  async run(shouldStop: () => boolean): Promise<void> {
    const errors: unknown[] = [];
    const isOver = (): boolean =>
      errors.length > 0 || shouldStop() || (this.#ready.length === 0 && this.#clock.countTimers() === 0);
    const step = (): void => {
      if (isOver()) return;
      const ready = this.#ready.shift();
      try {
        if (ready === undefined) this.#clock.next();
        else ready();
      } catch (error) {
        errors.push(error);
      }
    };
    do {
      for (let steps = 0; steps < stepsPerTurn; steps++) realImmediate(step);
      await new Promise((resolve) => realImmediate(resolve));
    } while (!isOver());
    if (errors.length > 0) throw errors[0];
  }
}

/** How the clocks of a machine differ from the true time. */
export interface ClockError {
  readonly rate: number;
  /** The offset of the wall clock. */
  readonly skewMs: number;
}

const epochMs = Date.UTC(2030, 0, 1);

/** A client process or a server, with clocks of its own. */
export class Machine {
  readonly name: string;
  readonly #scheduler: Scheduler;
  readonly #error: ClockError;
  /** The callbacks that became due during the present pause. */
  #backlog: (() => void)[] | undefined;
  #resumedAt: number | undefined;
  #hasCrashed = false;

  constructor(scheduler: Scheduler, name: string, error: ClockError) {
    this.#scheduler = scheduler;
    this.name = name;
    this.#error = error;
  }

  /** The monotonic clock, in ms. */
  get now(): number {
    return this.#scheduler.now * this.#error.rate;
  }

  get wallNow(): number {
    return epochMs + this.#error.skewMs + this.now;
  }

  get isPaused(): boolean {
    return this.#backlog !== undefined;
  }

  /** True while it works off what became due in a pause. */
  get isResuming(): boolean {
    return this.#resumedAt === this.#scheduler.now;
  }

  get hasCrashed(): boolean {
    return this.#hasCrashed;
  }

  /** Converts a duration on this machine's clock to true time. */
  toTrueMs(ms: number): number {
    return ms / this.#error.rate;
  }

  /** Runs the callback on this machine after `ms` of its own time, or at the end of a pause. */
  after(ms: number, callback: () => void): Timer {
    let isCancelled = false;
    const fire = (): void => {
      if (isCancelled || this.#hasCrashed) return;
      if (this.#backlog === undefined) {
        this.#scheduler.current = this;
        callback();
      } else {
        this.#backlog.push(fire);
      }
    };
    const unschedule = this.#scheduler.schedule(this.toTrueMs(ms), fire);
    return {
      cancel() {
        isCancelled = true;
        unschedule();
      },
    };
  }

  /** Stops the machine for `ms` while its clocks go on. `onResume` is the first code that runs afterwards. */
  pause(ms: number, onResume: () => void): void {
    if (this.#backlog !== undefined) return;
    const backlog: (() => void)[] = [];
    this.#backlog = backlog;
    this.#scheduler.schedule(ms, () => {
      this.#backlog = undefined;
      this.#resumedAt = this.#scheduler.now;
      if (this.#hasCrashed) return;
      this.#scheduler.current = this;
      onResume();
      this.#scheduler.runNext(backlog);
    });
  }

  crash(): void {
    this.#hasCrashed = true;
  }
}
