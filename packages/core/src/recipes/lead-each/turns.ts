import { hashOf } from "./assignment.js";

/**
 * Decides which keys this process checks for a leader. Each key is checked once in each period, by the members other
 * than its home in turn, so the number of checks does not grow with the fleet.
 *
 * The periods follow the wall clock, which the processes share. If their clocks or lists differ, some periods get two
 * checks and others none, but each process still gets its turn for each of its keys.
 */
export class Turns {
  readonly #self: string;
  readonly #periodMs: number;
  #previousPollTime = Date.now();

  constructor(self: string, periodMs: number) {
    this.#self = self;
    this.#periodMs = periodMs;
  }

  /** Returns the test for whether this process's turn for a key has begun since the previous call. */
  next(fleet: ReadonlySet<string>): (key: string, home: string) => boolean {
    const [from, until] = [this.#previousPollTime, Date.now()];
    this.#previousPollTime = until;
    const rank = [...fleet].sort().indexOf(this.#self);
    return (key, home) => {
      // The offset spreads the checks of the keys over the period, and over the members.
      const offset = hashOf(key) >>> 0;
      const period = Math.floor((until + offset) / this.#periodMs);
      if (period === Math.floor((from + offset) / this.#periodMs)) return false;
      const rankWithoutHome = home < this.#self ? rank - 1 : rank;
      return period % (fleet.size - 1) === rankWithoutHome;
    };
  }
}
