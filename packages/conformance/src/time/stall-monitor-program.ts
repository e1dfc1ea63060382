import { appendFileSync, openSync, readFileSync, rmSync, writeSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Beats, hostNow } from "./stall-monitor.js";

/** Time in ms between two beats. */
const interval = 20;
/** Delay in ms that is normal for timers and not noted. */
const tolerance = 4;

/**
 * The program of the stall monitor. It notes how late it wakes up: so much does every process lose that waits for something. A scheduler
 * serves processes that mostly sleep first, so it also estimates what working processes lose: the part of the time between two beats that exceeds a
 * fair share of the processors.
 */
async function beat({ last, stalls }: Beats): Promise<never> {
  const file = openSync(last, "w");
  let working = 0;
  for (let before = hostNow(); ;) {
    await sleep(interval);
    const at = hostNow();
    const span = at - before;
    // One look counts only the threads that work at that instant; an average over several looks says how many there are.
    working += (runnable() - working) / 5;
    const share = Math.min(1, availableParallelism() / Math.max(working, 1));
    const late = span - interval;
    const lost = Math.max(late, span * (1 - share));
    if (lost > tolerance) {
      appendFileSync(stalls, `${[at, late > tolerance ? late : 0, lost].map((ms) => ms.toFixed(3)).join(" ")}\n`);
    }
    // Written after the stall that this beat may have noted. A process that reads this time therefore finds all stalls before it.
    writeSync(file, `${at.toFixed(3).padStart(24)} ${process.pid}`, 0);
    before = at;
  }
}

/** Returns the number of runnable threads except this one; 0 on systems that do not tell (Linux does). */
function runnable(): number {
  try {
    return Number(/ (\d+)\//.exec(readFileSync("/proc/loadavg", "latin1"))?.[1]) - 1;
  } catch {
    return 0;
  }
}

const [last = "", stalls = ""] = process.argv.slice(2);
process.on("disconnect", () => {
  // Some test runners end their processes before these can clean up.
  rmSync(dirname(last), { recursive: true, force: true });
  process.exit(0);
});
void beat({ last, stalls });
