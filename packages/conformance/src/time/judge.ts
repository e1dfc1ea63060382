import { now } from "./clock.js";
import { StallMonitor } from "./stall-monitor.js";
import { longestStall } from "./stall.js";
import { AssertionError } from "node:assert/strict";

/** A violation of mutual exclusion. With long leases, no machine stall can explain it, so the test is not retried. */
class Overlap extends AssertionError {
  override readonly name = "Overlap";

  constructor(message: string) {
    super({ message });
  }
}

/** Throws an `Overlap` with the message unless `isAlone` is true. */
export function assertExclusive(isAlone: boolean, message: string): void {
  if (!isAlone) throw new Overlap(message);
}

/** The last attempt counts even after a stall, or a machine that stalls constantly would never produce a result. */
const maxAttempts = 5;
/**
 * Holds the minimum pace. A runner that retries failed tests itself sets this variable, which disables the retries
 * here.
 */
const paceVariable = "DLOCK_PACE";
/** The normal timeouts are long enough for a machine that is up to this many times slower. */
const tolerableSlowness = 3;

/**
 * Runs a timing-sensitive test, and retries it if it fails while the machine stalls for more than `bound` milliseconds.
 * `bound` is the shortest duration that the test depends on. A failure without such a stall is final, and so is a
 * violation of mutual exclusion (an `Overlap` error). Each retry is logged to standard error.
 *
 * `run` receives the pace, an integer by which it must multiply its durations. The pace is 1 on an idle machine, and it
 * also multiplies `bound`.
 */
export async function judge<Value>(bound: number, what: string, run: (pace: number) => Promise<Value>): Promise<Value> {
  const monitor = StallMonitor.get();
  const configuredPace = Number(process.env[paceVariable] ?? 0);
  let pace = Math.max(1, configuredPace, Math.floor(monitor.slowness() / tolerableSlowness));
  for (let attempt = 1; ; attempt++, pace++) {
    const from = now();
    try {
      return await run(pace);
    } catch (error) {
      if (error instanceof Overlap || configuredPace > 0) throw error;
      const stall = longestStall(await monitor.stalls(from, now()));
      if (stall <= bound * pace || attempt === maxAttempts) throw error;
      const [firstLine = ""] = String(error).split("\n");
      monitor.note(`${what} (${firstLine.slice(0, 200)})`);
      process.stderr.write(
        `dlock: retrying after the machine stalled for ${Math.round(stall)} ms: ${what}: ${firstLine}\n`,
      );
    }
  }
}
