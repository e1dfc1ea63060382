import { leader } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { allBackends, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import type { WatchedLock } from "../world/monitor.js";
import type { Scenario } from "../world/scenario.js";

const options = { lease: 1_500, renewDeadline: 1_000, retry: 300 };
const workMs = 5_000;
const key = "leader";

/** Clients campaign, lead for a while and resign. Each of them still gets a term after the faults. */
export const election: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(allBackends));

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: options.lease }),
    simulation.runClients(backend, 3, { backendTimeout: 3_000 }, async (client) => {
      for await (const term of leader(client.locks, key, options).terms()) {
        const { fencingToken, signal } = term;
        const lock: WatchedLock = {
          key,
          mode: "exclusive",
          fencingToken,
          signal,
          throwIfLost: () => term.throwIfOver(),
        };
        const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
        await sleep(client.random.next() * (simulation.now < workMs ? 3_000 : 10));
        leave();
        if (simulation.now >= workMs) return;
      }
    }),
  ]);
};
