import { appendFileSync, openSync, readFileSync, rmSync, writeSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Beats, hostNow } from "./stall-monitor.js";

/** The time between two heartbeats. */
const intervalMs = 20;
/** Timer delays up to this length are normal and are not recorded. */
const toleranceMs = 4;

/**
 * The main loop of the stall monitor process. It records how late it wakes up, which is the delay that any sleeping
 * process suffers.
 *
 * The scheduler favours processes that mostly sleep, so busy processes lose more time than that. Their loss is
 * estimated as the part of each interval that exceeds their fair share of the CPUs.
 */
async function beat({ last, stalls }: Beats): Promise<never> {
  const file = openSync(last, "w");
  let working = 0;
  for (let before = hostNow(); ;) {
    await sleep(intervalMs);
    const at = hostNow();
    const span = at - before;
    // A single sample of the runnable threads is noisy, so smooth the samples with an EWMA.
    working += (runnable() - working) / 5;
    const share = Math.min(1, availableParallelism() / Math.max(working, 1));
    const late = span - intervalMs;
    const lost = Math.max(late, span * (1 - share));
    if (lost > toleranceMs) {
      appendFileSync(stalls, `${[at, late > toleranceMs ? late : 0, lost].map((ms) => ms.toFixed(3)).join(" ")}\n`);
    }
    // Write the time after the stall, so that a reader who sees this time also finds all earlier stalls.
    writeSync(file, `${at.toFixed(3).padStart(24)} ${process.pid}`, 0);
    before = at;
  }
}

/** Returns the number of other runnable threads, or 0 on systems without Linux's `/proc/loadavg`. */
function runnable(): number {
  try {
    return Number(/ (\d+)\//.exec(readFileSync("/proc/loadavg", "latin1"))?.[1]) - 1;
  } catch {
    return 0;
  }
}

const [last = "", stalls = ""] = process.argv.slice(2);
process.on("disconnect", () => {
  // Clean up here too, because some test runners kill their processes before those can clean up.
  rmSync(dirname(last), { recursive: true, force: true });
  process.exit(0);
});
void beat({ last, stalls });
