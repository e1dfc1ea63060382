import { acquirePermits } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Simulation } from "../world/simulation.js";

const ttl = 1_000;
const workMs = 4_000;

/** Clients take several permits at once. Those that wait without a timeout would never end if they deadlocked. */
export const permits: Scenario = (simulation) => takePermits(simulation, [3]);

/** The same with another limit for each call, so that smaller limits and plain locks get between a call's permits. */
export const changingLimits: Scenario = (simulation) => takePermits(simulation, [1, 2, 3, 5]);

async function takePermits(simulation: Simulation, limits: readonly [number, ...number[]]): Promise<void> {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(["lease", "session", "migration"] as const));

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 3, { ttl, backendTimeout: 3_000 }, async (client) => {
      while (simulation.now < workMs) {
        await sleep(client.random.next() * 200);
        const limit = client.random.pick(limits);
        const options = {
          limit,
          permits: Math.min(limit, client.random.pick([1, 2, 2, 3])),
          waitTimeout: client.random.pick([0, 300, Infinity]),
        };
        // A single permit does not wait at the gate.
        const call =
          options.permits === 1 && limits.length > 1
            ? client.locks.acquireAll(["key"], { limit, waitTimeout: options.waitTimeout })
            : acquirePermits(client.locks, "key", options);
        const set = await call.catch(ignore("LOCK_TIMEOUT", "LOCK_BACKEND", "LOCK_LOST"));
        if (set === undefined) continue;
        if (set.locks.length !== options.permits) simulation.fail("permits", `${client.name} gets only a part`, "key");
        const leaves = set.locks.map((lock) => monitor.enter({ holder: client, lock, owner: client.name, limit }));
        await sleep(client.random.next() ** 2 * ttl);
        for (const leave of leaves) leave();
        await set.release();
      }
    }),
  ]);
}
