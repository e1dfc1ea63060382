import { createHash } from "node:crypto";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { Random } from "@dlock/testbed/random";
import { installGlobals } from "../time/globals.js";
import { checkRecovery, type Scenario } from "../world/scenario.js";
import { Simulation } from "../world/simulation.js";

/** Every scenario is over long before this virtual time, unless a call never ends or a timer keeps coming back. */
const maxRunMs = 600_000;
/** The channel on which core reports a change of a hold's state that its table does not allow. */
const illegalTransitions = "dlock:illegal-transition";

/** Everything that decides a run. */
export interface RunPlan {
  readonly name: string;
  readonly scenario: Scenario;
  readonly seed: number;
  /** The indexes of the planned faults that take place. Default: all. */
  readonly faults?: readonly number[] | undefined;
}

/** Runs one scenario until its first violation, or until no machine has anything left to do. */
export async function run({ name, scenario, seed, faults }: RunPlan): Promise<Simulation> {
  const simulation = new Simulation(createHash("sha256").update(`${name} ${seed}`).digest().readUInt32BE(), faults);
  const { scheduler } = simulation;
  const onError = (error: unknown): void => simulation.failWith(error);
  const restoreGlobals = installGlobals(scheduler, new Random(simulation.random.fork()));
  process.on("unhandledRejection", onError);
  subscribe(illegalTransitions, onError);
  let isDone = false;
  scenario(simulation)
    .then(() => checkRecovery(simulation))
    .then(() => {
      isDone = true;
    }, onError);
  await scheduler.run(() => simulation.violation !== undefined || simulation.now > maxRunMs).catch(onError);
  process.off("unhandledRejection", onError);
  unsubscribe(illegalTransitions, onError);
  restoreGlobals();
  if (!isDone) simulation.fail("progress", "a call never ends");
  else if (simulation.now > maxRunMs) simulation.fail("cleanup", "timers go on after all clients are closed");
  return simulation;
}
