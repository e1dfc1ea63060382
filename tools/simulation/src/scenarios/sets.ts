import type { LockSet } from "@dlock/core";
import { withLocks } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client, Simulation } from "../world/simulation.js";

const ttl = 1_000;
const workMs = 3_000;
const keys = ["a", "b", "c"];
const backends = ["lease", "lease", "session", "quorum", "migration"] as const;

/** Clients take overlapping sets of keys in any order, and rely only on the signal of the set. */
export const sets: Scenario = async (simulation) => {
  const backend = startBackend(simulation, simulation.random.pick(backends));

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 2, { ttl, backendTimeout: 3_000 }, async (client) => {
      const { random } = client;
      while (simulation.now < workMs) {
        await takeSet(simulation, client, random.pick([0, 300, Infinity, Infinity]));
        await sleep(random.next() * 200);
      }
    }),
  ]);
};

/**
 * Long tasks nest the keys in the reverse of the order in which sets take them. Each such meeting would be a deadlock if
 * the set did not give way, and `LOCK_DEADLOCK` is not among the errors that a call may get.
 */
export const setsGiveWay: Scenario = async (simulation) => {
  const backend = startBackend(simulation, simulation.random.pick(backends));
  const until = 3 * workMs;

  async function nest(client: Client, [key, ...inner]: readonly string[]): Promise<void> {
    if (key === undefined) return;
    await client.locks.withLock(key, async (lock) => {
      const leave = simulation.monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
      await sleep(client.random.next() * 2 * ttl);
      await nest(client, inner).finally(leave);
    });
  }

  await Promise.all([
    injectFaults(simulation, { from: 0, until, scaleMs: ttl }),
    simulation.runClients(backend, 3, { ttl, backendTimeout: 3_000 }, async (client) => {
      const { random } = client;
      while (simulation.now < until) {
        const nested = keys.filter(() => random.chance(0.6)).toReversed();
        if (random.chance(0.4)) await nest(client, nested).catch(ignore("LOCK_BACKEND", "LOCK_LOST"));
        else await takeSet(simulation, client, random.pick([2_500, Infinity, Infinity]));
        await sleep(random.next() * 200);
      }
    }),
  ]);
};

async function takeSet({ monitor }: Simulation, client: Client, waitTimeout: number): Promise<void> {
  const { locks, random } = client;
  async function work(set: LockSet): Promise<void> {
    const leaves = set.locks.map(({ key, mode, fencingToken }) => {
      const lock = { key, mode, fencingToken, signal: set.signal, throwIfLost: () => set.throwIfLost() };
      return monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
    });
    await sleep(random.next() * 1.5 * ttl);
    for (const leave of leaves) leave();
  }
  const chosen = keys.map(() => random.pick(keys));
  await withLocks(locks, chosen, { waitTimeout, autoRenew: random.chance(0.7) }, work).catch(
    ignore("LOCK_TIMEOUT", "LOCK_BACKEND", "LOCK_LOST"),
  );
}
