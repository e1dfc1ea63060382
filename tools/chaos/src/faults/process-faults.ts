import { setTimeout as sleep } from "node:timers/promises";
import { requestTtls } from "../workers/plan.js";
import type { SelfFault } from "../workers/worker-config.js";
import type { WorkerProcess } from "../workers/worker-pool.js";
import type { Fault, Scene } from "./fault.js";

/** Creates a fault that a worker injects into itself, either inside a critical section or while it waits. */
function selfFault(
  name: string,
  target: "holder" | "waiter",
  selfFaultFor: (scene: Scene) => SelfFault,
  more: Partial<Fault> = {},
): Fault {
  return {
    name,
    ...more,
    async strike(scene) {
      const { workers, random } = scene;
      for (const gone of workers.processes.filter((worker) => worker.isGone)) await workers.replace(gone);
      const worker: WorkerProcess = random.pick(workers.processes);
      const chosen = selfFaultFor(scene);
      if (!(await worker.strike(target, chosen))) return undefined;
      return async () => {
        if (chosen.how === "stop") worker.continue();
        if (chosen.how === "kill") await workers.replace(worker);
      };
    },
  };
}

/**
 * Kills a worker while its requests are in flight. They reach the server after the worker has died, so it cannot
 * release what they acquire.
 */
export const killedUnheard: Fault = {
  name: "killed-unheard",
  async strike({ workers, environment, random, lasts }) {
    const worker = random.pick(workers.processes);
    const link = environment.clientLinks[workers.processes.indexOf(worker)];
    link?.freeze("requests");
    await sleep(lasts / 2);
    worker.kill();
    // Wait until the requests have passed their deadline, and until any hold that they could have acquired has expired.
    await sleep((requestTtls + 2) * environment.ttl);
    return async () => {
      link?.heal();
      await workers.replace(worker);
    };
  },
};

/** The faults of worker processes. */
export const processFaults: readonly Fault[] = [
  selfFault("holder-paused", "holder", () => ({ how: "stop" }), { outlasts: true }),
  selfFault("holder-killed", "holder", () => ({ how: "kill" })),
  selfFault("holder-blocked", "holder", ({ lasts }) => ({ how: "block", ms: lasts }), { outlasts: true }),
  selfFault("loop-stutters", "holder", ({ lasts, environment, random }) => ({
    how: "stutter",
    ms: lasts,
    each: environment.ttl * random.between(0.2, 0.6),
  })),
  selfFault("waiter-paused", "waiter", () => ({ how: "stop" }), { outlasts: true }),
  selfFault("waiter-killed", "waiter", () => ({ how: "kill" })),
];
