import { leader, type LockTerm } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { allBackends, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import type { WatchedLock } from "../world/monitor.js";
import type { Scenario } from "../world/scenario.js";

const options = { lease: 1_500, renewDeadline: 1_000, retry: 300 };
const workMs = 5_000;
const leaderKey = "leader";

/** Clients campaign, lead for a while and resign. Each of them still gets a term after the faults. */
export const election: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(allBackends));

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: options.lease }),
    simulation.runClients(backend, 3, { backendTimeout: 3_000 }, async (client) => {
      for await (const term of leader(client.locks, leaderKey, options).terms()) {
        const lock = watched(term, leaderKey);
        const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
        await sleep(client.random.next() * (simulation.now < workMs ? 3_000 : 10));
        leave();
        if (simulation.now >= workMs) return;
      }
    }),
  ]);
};

/** Tasks fail, return early, resign or wait for a loss. Each process goes on campaigning until it is stopped. */
export const leaderTasks: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(allBackends));

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: options.lease }),
    simulation.runClients(backend, 3, { backendTimeout: 3_000 }, async (client) => {
      const stop = new AbortController();
      let workers = 0;
      await leader(client.locks, leaderKey, { ...options, signal: stop.signal }, async (term) => {
        if (workers > 0) simulation.fail("exclusion", `${client.name} starts a second worker`, leaderKey);
        workers += 1;
        // Only the signal stops the worker, so the monitor sees if it outlives its term.
        const leave = monitor.enter({ holder: client, lock: watched(term, leaderKey), owner: client.name, limit: 1 });
        term.signal.addEventListener("abort", () => {
          workers -= 1;
          leave();
        });
        await sleep(client.random.next() * (simulation.now < workMs ? 2_000 : 10));
        if (simulation.now >= workMs) return stop.abort();
        const ending = client.random.pick(["return", "throw", "resign"]);
        if (ending === "throw") throw new Error("The task has failed.");
        if (ending === "resign") await term.resign();
      });
      if (!stop.signal.aborted) simulation.fail("progress", `${client.name} gives up its campaign`, leaderKey);
    }),
  ]);
};

/** Presents a term to the monitor as the lock on `key`. */
export function watched(term: LockTerm, key: string): WatchedLock {
  const { fencingToken, signal } = term;
  const checks = { throwIfLost: () => term.throwIfLost(), certainFor: () => term.certainFor() };
  return { key, mode: "exclusive", fencingToken, signal, ...checks };
}
