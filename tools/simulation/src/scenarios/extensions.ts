import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";

const ttl = 1_000;
const workMs = 3_000;

/**
 * A holder keeps changing its ttl while renewals overtake each other, so the server may apply the shortest one last.
 */
export const extensions: Scenario = async (simulation) => {
  const { random, linkFaults, monitor } = simulation;
  const backend = startBackend(
    simulation,
    random.pick(["lease", "lease", "lease", "lease", "quorum", "migration"] as const),
  );
  const delayMs = (share: number): number => (random.chance(share) ? random.between(0.3, 0.7) * ttl : 0);
  const [lostShare, lateRequestShare] = [random.pick([0.2, 0.6]), random.pick([0, 0.3])];
  linkFaults.add((_, operation) => {
    if (operation !== "renew") return undefined;
    const requestDelayMs = random.chance(lostShare) ? Infinity : delayMs(lateRequestShare);
    return { requestDelayMs, replyDelayMs: delayMs(0.7) };
  });

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 4, { ttl }, async (client) => {
      while (simulation.now < workMs) {
        const lock = await client.locks.acquire(client.name).catch(ignore("LOCK_BACKEND"));
        if (lock === undefined) continue;
        const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
        while (!lock.signal.aborted && simulation.now < workMs) {
          void lock.extend(client.random.pick([300, 300, 1_000, 3_000])).catch(ignore("LOCK_LOST", "LOCK_BACKEND"));
          await sleep(client.random.next() * 0.4 * ttl);
        }
        leave();
        await lock.release();
      }
    }),
  ]);
  linkFaults.clear();
};
