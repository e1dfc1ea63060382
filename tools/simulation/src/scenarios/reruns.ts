import type { Lock } from "@dlock/core";
import { once, runNow } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";

const ttl = 1_000;
const workMs = 5_000;
const longPeriodMs = 10_000;
const key = "job";

/** Callers replace finished runs, with `runNow` or a shorter schedule. That must never end a run that is still working. */
export const reruns: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(["lease", "lease", "session", "migration"] as const));

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 3, { backendTimeout: 3_000 }, async (client) => {
      const { locks, random: own } = client;
      async function work(lock: Lock): Promise<void> {
        const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
        await sleep(own.next() ** 2 * ttl);
        leave();
      }
      while (simulation.now < workMs) {
        const every = own.pick([500, longPeriodMs]);
        const call = own.chance(0.4) ? runNow(locks, key, { ttl }, work) : once(locks, key, { every, ttl }, work);
        await call.catch(ignore("LOCK_TIMEOUT", "LOCK_BACKEND", "LOCK_LOST"));
        await sleep(own.next() * ttl);
      }
    }),
  ]);
  await sleep(longPeriodMs);
};
