import type { Fault } from "./fault.js";

/** The steps of a planned change of the primary. */
export interface ChangeSteps {
  /** Resolves once new connections reach the new primary. */
  switchOver(): Promise<void>;
  /** Resolves once the former primary replicates from its successor, so that another change is possible. */
  finish(): Promise<void>;
}

/**
 * Replaces the primary while all servers and links are healthy, so the fault excuses no overlap. One worker then
 * restarts, because a second holder needs a process on each of the two servers.
 */
export function plannedChange(name: string, steps: ChangeSteps): Fault {
  return {
    name,
    runsAlone: true,
    async inject({ workers, random }) {
      await steps.switchOver();
      const worker = random.pick(workers.processes);
      worker.kill();
      await workers.replace(worker);
      return () => steps.finish();
    },
  };
}
