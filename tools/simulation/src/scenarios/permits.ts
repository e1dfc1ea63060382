import { acquirePermits } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";

const ttl = 1_000;
const workMs = 4_000;
const limit = 3;

/** Clients take several permits at once. Those that wait without a timeout would never end if they deadlocked. */
export const permits: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(["lease", "session", "migration"] as const));

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 3, { ttl, backendTimeout: 3_000 }, async (client) => {
      while (simulation.now < workMs) {
        await sleep(client.random.next() * 200);
        const options = {
          limit,
          permits: client.random.pick([1, 2, 2, 3]),
          waitTimeout: client.random.pick([0, 300, Infinity]),
        };
        const set = await acquirePermits(client.locks, "key", options).catch(
          ignore("LOCK_TIMEOUT", "LOCK_BACKEND", "LOCK_LOST"),
        );
        if (set === undefined) continue;
        if (set.locks.length !== options.permits) simulation.fail("permits", `${client.name} gets only a part`, "key");
        const leaves = set.locks.map((lock) => monitor.enter({ holder: client, lock, owner: client.name, limit }));
        await sleep(client.random.next() ** 2 * ttl);
        for (const leave of leaves) leave();
        await set.release();
      }
    }),
  ]);
};
