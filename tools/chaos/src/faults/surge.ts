import { burstTtlMs } from "../workers/activities/burst.js";
import type { Fault } from "./fault.js";

const defaultSurgeCalls = 5_000;

/** One worker makes thousands of calls at once. They all have to succeed, and it has to keep the locks that it holds. */
export const surge: Fault = {
  name: "surge",
  runsAlone: true,
  isInstant: true,
  async inject({ workers, random, environment: { surgeCalls = defaultSurgeCalls } }) {
    const worker = random.pick(workers.processes);
    const finished = worker.runBursts([
      { calls: 3, holdMs: 1.5 * burstTtlMs },
      { calls: surgeCalls, holdMs: 0 },
    ]);
    return () => finished;
  },
};
