import { now } from "./clock.js";
import { StallMonitor } from "./stall-monitor.js";
import { longestStall } from "./stall.js";
import { isTimingFailure } from "./timing-error.js";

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
 * Runs a timing-sensitive test, and retries it if something took too long (see `isTimingFailure`) while the machine
 * stalled for more than `bound` milliseconds. `bound` is the shortest duration that the test depends on. Every other
 * failure is final, and so is any failure under fake timers. Each retry is logged to standard error.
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
      if (!isTimingFailure(error) || hasFakeTimers() || configuredPace > 0) throw error;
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

/** The fake timers of Vitest, Jest and Sinon all attach their clock to the functions that they replace. */
function hasFakeTimers(): boolean {
  return "clock" in setTimeout;
}
