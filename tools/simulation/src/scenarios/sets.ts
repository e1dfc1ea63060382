import type { LockSet } from "@dlock/core";
import { withLocks } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client } from "../world/simulation.js";

const ttl = 1_000;
const workMs = 3_000;
const keys = ["a", "b", "c"];

/** Clients take overlapping sets of keys in any order, and rely only on the signal of the set. */
export const sets: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(["lease", "lease", "session", "quorum", "migration"] as const));

  async function work(client: Client, set: LockSet): Promise<void> {
    const leaves = set.locks.map(({ key, mode, fencingToken }) => {
      const lock = { key, mode, fencingToken, signal: set.signal, throwIfLost: () => set.throwIfLost() };
      return monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
    });
    await sleep(client.random.next() * 1.5 * ttl);
    for (const leave of leaves) leave();
  }

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 2, { ttl, backendTimeout: 3_000 }, async (client) => {
      const { locks, random: own } = client;
      while (simulation.now < workMs) {
        const chosen = keys.map(() => own.pick(keys));
        const options = { waitTimeout: own.pick([0, 300, Infinity, Infinity]), autoRenew: own.chance(0.7) };
        await withLocks(locks, chosen, options, (set) => work(client, set)).catch(
          ignore("LOCK_TIMEOUT", "LOCK_BACKEND", "LOCK_LOST"),
        );
        await sleep(own.next() * 200);
      }
    }),
  ]);
};
