import { leadEach, type LeadEachTask } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { allBackends, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import type { Scenario } from "../world/scenario.js";
import type { Client, Simulation } from "../world/simulation.js";
import { watched } from "./election.js";

const options = { lease: 1_500, renewDeadline: 1_000, retry: 300 };
const workMs = 8_000;
const allKeys = ["a", "b", "c", "d", "e", "f"];
/** Requests of the faults time out, the fleet settles, and then each process has several turns for each key. */
const maxRecoveryMs = 20 * options.lease;
const calmMs = 2 * options.lease;

/** What is wrong with a process for as long as it lives. */
type Ailment = "none" | "short list" | "list throws" | "list hangs" | "tasks fail";
const ailments: readonly Ailment[] = ["none", "none", "short list", "list throws", "list hangs", "tasks fail"];

interface Fleet {
  /** The keys that a healthy process lists. */
  keys: readonly string[];
  phase: "faults" | "calm" | "over";
  readonly workers: Set<{ readonly key: string; readonly client: Client }>;
}

/**
 * Processes lead a changing list of keys through crashes and pauses. One is healthy, and the others may be sick for
 * good. Once the faults are over, exactly the listed keys get workers, and keep them.
 */
export const fleets: Scenario = async (simulation) => {
  const { random } = simulation;
  const backend = startBackend(simulation, random.pick(allBackends));
  const fleet: Fleet = { keys: allKeys, phase: "faults", workers: new Set() };
  const run = (ailment: Ailment): Promise<void> =>
    simulation.runClients(backend, 1, { backendTimeout: 3_000 }, (client) => work(simulation, fleet, client, ailment));
  const changeKeys = async (): Promise<void> => {
    while (simulation.now < workMs) {
      await sleep(random.next() * 3_000);
      fleet.keys = allKeys.filter(() => random.chance(0.8));
    }
  };
  const direct = async (): Promise<void> => {
    await Promise.all([injectFaults(simulation, { from: 0, until: workMs, scaleMs: options.lease }), changeKeys()]);
    fleet.phase = "calm";
    await checkCalm(simulation, fleet);
    fleet.phase = "over";
  };
  await Promise.all([direct(), run("none"), run(random.pick(ailments)), run(random.pick(ailments))]);
};

async function work(simulation: Simulation, fleet: Fleet, client: Client, ailment: Ailment): Promise<void> {
  const { random } = client;
  const hasHiccup = (): boolean => fleet.phase === "faults" && random.chance(0.15);
  const keys = async (): Promise<readonly string[]> => {
    const list = ailment === "short list" || hasHiccup() ? fleet.keys.slice(3) : fleet.keys;
    if (ailment === "list throws" || hasHiccup()) throw new Error("The list is unreadable.");
    await (ailment === "list hangs" || hasHiccup() ? new Promise(() => {}) : sleep(random.next() * 100));
    return list;
  };
  const task: LeadEachTask = async (term, key) => {
    const lock = watched(term, `sync:${key}`);
    const leave = simulation.monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
    if (ailment === "tasks fail" || hasHiccup()) {
      await sleep(random.next() * 1_000);
      leave();
      throw new Error("The task has failed.");
    }
    const worker = { key, client };
    fleet.workers.add(worker);
    await new Promise<void>((resolve) => term.signal.addEventListener("abort", () => resolve()));
    fleet.workers.delete(worker);
    leave();
  };
  const stop = new AbortController();
  const stopAtEnd = async (): Promise<void> => {
    while (fleet.phase !== "over") await sleep(500);
    stop.abort();
  };
  void stopAtEnd();
  await leadEach(client.locks, "sync", { ...options, keys, signal: stop.signal }, task);
  if (!stop.signal.aborted) simulation.fail("progress", `${client.name} leaves the fleet`, "sync:");
}

/** Waits until the listed keys, and no others, have had the same workers for `calmMs`. */
async function checkCalm(simulation: Simulation, fleet: Fleet): Promise<void> {
  const deadline = simulation.now + maxRecoveryMs;
  let [previous, calmSince] = [new Set<object>(), simulation.now];
  while (simulation.now < calmSince + calmMs) {
    await sleep(100);
    const workers = new Set(fleet.workers.values().filter(({ client }) => !client.machine.hasCrashed));
    const [wrongKey] = new Set(workers.values().map(({ key }) => key)).symmetricDifference(new Set(fleet.keys));
    if (wrongKey !== undefined || !previous.isSubsetOf(workers)) calmSince = simulation.now;
    previous = workers;
    if (calmSince < deadline) continue;
    const problem = wrongKey === undefined ? "keys keep moving" : `the workers of "${wrongKey}" do not follow the list`;
    return simulation.fail("progress", `${problem}, although the faults are over`, `sync:${wrongKey ?? ""}`);
  }
}
