import { setTimeout as sleep } from "node:timers/promises";
import { requestTtls } from "../workers/plan.js";
import type { SelfFault } from "../workers/worker-config.js";
import type { WorkerProcess } from "../workers/worker-pool.js";
import type { Fault, Scene } from "./fault.js";

/** Makes a fault that a worker causes in itself, inside a section or while it waits. */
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

/** A worker is killed while its requests are under way. They arrive when the worker is gone and nobody can undo them. */
export const killedUnheard: Fault = {
  name: "killed-unheard",
  async strike({ workers, environment, random, lasts }) {
    const worker = random.pick(workers.processes);
    const link = environment.clientLinks[workers.processes.indexOf(worker)];
    link?.freeze("requests");
    await sleep(lasts / 2);
    worker.kill();
    // Longer than its requests are valid, and longer than the holds that they could have taken.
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
