import { setTimeout as sleep } from "node:timers/promises";
import { backendTimeoutInTtls } from "../workers/plan.js";
import type { SelfFault } from "../workers/worker-config.js";
import type { WorkerProcess } from "../workers/worker-pool.js";
import type { Fault, FaultContext } from "./fault.js";

/** Creates a fault that a worker injects into itself, either inside a critical section or while it waits. */
function selfFault(
  name: string,
  target: "holder" | "waiter",
  selfFaultFor: (context: FaultContext) => SelfFault,
  traits: Partial<Fault> = {},
): Fault {
  return {
    name,
    ...traits,
    async inject(context) {
      const { workers, random } = context;
      for (const gone of workers.processes.filter((worker) => worker.hasExited)) await workers.replace(gone);
      const worker: WorkerProcess = random.pick(workers.processes);
      const chosen = selfFaultFor(context);
      if (!(await worker.injectFault(target, chosen))) return undefined;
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
export const killedInFlight: Fault = {
  name: "killed-unheard",
  async inject({ workers, environment, random, durationMs }) {
    const worker = random.pick(workers.processes);
    const link = environment.clientLinks[workers.processes.indexOf(worker)];
    link?.freeze("requests");
    await sleep(durationMs / 2);
    worker.kill();
    // Wait until the requests have passed their deadline, and until any hold that they could have acquired has expired.
    await sleep((backendTimeoutInTtls + 2) * environment.ttl);
    return async () => {
      link?.heal();
      await workers.replace(worker);
    };
  },
};

/** The faults of worker processes. */
export const processFaults: readonly Fault[] = [
  selfFault("holder-paused", "holder", () => ({ how: "stop" }), { scalesWithTtl: true }),
  selfFault("holder-killed", "holder", () => ({ how: "kill" })),
  selfFault("holder-blocked", "holder", ({ durationMs }) => ({ how: "block", ms: durationMs }), {
    scalesWithTtl: true,
  }),
  selfFault("loop-stutters", "holder", ({ durationMs, environment, random }) => ({
    how: "stutter",
    ms: durationMs,
    each: environment.ttl * random.between(0.2, 0.6),
  })),
  selfFault("waiter-paused", "waiter", () => ({ how: "stop" }), { scalesWithTtl: true }),
  selfFault("waiter-killed", "waiter", () => ({ how: "kill" })),
];
