import type { Lock, Locks } from "@dlock/core";
import { once, withLocks } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { allBackends, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { isBacked } from "../world/monitor.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client, Simulation } from "../world/simulation.js";

const workMs = 12_000;
/** `close` shortens a longer lease to this. The rest allows for clock drift. */
const minLeftLeaseMs = 29_000;
const stepMs = 100;

type Task = (lock: Lock) => Promise<void>;
type Call = (locks: Locks, options: { readonly owner: string; readonly ttl: number }, task: Task) => Promise<unknown>;

const waitTimeout = 3_000;
const calls: readonly Call[] = [
  (locks, options, task) => locks.withLock("a", { ...options, waitTimeout }, task),
  (locks, options, task) => locks.tryWithLock("b", options, task),
  (locks, options, task) =>
    withLocks(locks, ["a", "b"], { ...options, waitTimeout }, (set) => Promise.all(set.locks.map(task))),
  (locks, options, task) =>
    locks.withLock("a", { ...options, waitTimeout }, async (outer) => {
      const inner = sleep(500).then(() => locks.withLock("b", { ...options, waitTimeout }, task));
      await Promise.all([task(outer), inner.catch(ignoreFailure)]);
    }),
  (locks, options, task) => once(locks, "job", { ...options, every: 45_000 }, task),
];

const ignoreFailure = ignore("LOCK_TIMEOUT", "LOCK_BACKEND", "LOCK_LOST", "LOCK_CLOSED");

/** Clients close their locks under tasks that ignore their signals, some of them for longer than `close` waits. */
export const shutdowns: Scenario = async (simulation) => {
  const backend = startBackend(simulation, simulation.random.pick(["lease", "lease", ...allBackends]));
  let callCount = 0;
  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: 2_000 }),
    simulation.runClients(backend, 2, { backendTimeout: 3_000 }, async (client) => {
      const { locks, random } = client;
      if (simulation.now >= workMs) return;
      callCount += 1;
      const options = { owner: `${client.name}/${callCount}`, ttl: random.pick([2_000, 9_000]) };
      const task: Task = (lock) => work(simulation, client, options.owner, lock);
      const call = random.pick(calls)(locks, options, task).catch(ignoreFailure);
      await sleep(random.next() * 1_500);
      const grace = random.pick([0, 0, 700]);
      await Promise.all([call, locks.close({ grace, timeout: random.pick([undefined, grace + 1_500]) })]);
      // The process exits, and another client takes over.
      simulation.scheduler.director.after(0, () => simulation.crash(client));
      await sleep(workMs);
    }),
  ]);
};

/** Fails if a lease that was certain ends early under this task, after `close` has aborted the task's signal. */
async function work(simulation: Simulation, client: Client, owner: string, lock: Lock): Promise<void> {
  const { machine, random, locks } = client;
  const { monitor } = simulation;
  const section = { holder: client, lock, owner, limit: 1 };
  const leave = monitor.enter(section);
  let certainUntil = 0;
  const stopWatching = monitor.onChange(() => {
    const isProtected = locks.guarantees.alive === "lease" && String(lock.signal.reason).endsWith("by close()");
    if (!isProtected || machine.hasCrashed || simulation.now >= certainUntil || isBacked(section)) return;
    simulation.fail("stopping", `close() frees the lease of ${owner} under its running task`, lock.key);
  });
  for (let steps = random.pick([3, 20, 80]); steps > 0; steps--) {
    const certainMs = Math.min(lock.certainFor(), minLeftLeaseMs);
    if (certainMs > 0) certainUntil = simulation.now + machine.toTrueMs(certainMs);
    await sleep(stepMs);
  }
  stopWatching();
  leave();
}
