import { setTimeout as sleep } from "node:timers/promises";
import type { Burst } from "../workers/worker-config.js";
import type { Fault } from "./fault.js";

/** The one-way latencies before and after the change. */
const [nearMs, farMs] = [25, 175];
/** dlock gets this long to learn the latency of the faster link. */
const learningMs = 3_000;
/** Ten seconds of calls, each of which has time for nearly three of the longer round trips. */
const traffic: Burst = { calls: 1_000, holdMs: 0, intervalMs: 10, waitTimeout: 1_000 };

/**
 * Makes one worker's link seven times slower, while that worker locks free keys at a steady rate. The server is not
 * overloaded, so no call may fail. This catches a client that mistakes the longer round trip for a queue.
 */
export const linkSlowsDown: Fault = {
  name: "link-slows-down",
  runsAlone: true,
  isInstant: true,
  async inject({ workers, random, environment }) {
    const worker = random.pick(workers.processes);
    const link = environment.clientLinks[workers.processes.indexOf(worker)];
    if (!link) return undefined;
    link.delay(nearMs);
    const finished = worker.runBursts([traffic]);
    await sleep(learningMs);
    link.delay(farMs);
    return async () => {
      const hasFinished = await finished;
      link.heal();
      return hasFinished;
    };
  },
};
