import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { ignore, type Scenario } from "../world/scenario.js";

const shortTtl = 7_000;
const longTtl = 60_000;
const rounds = 3;

/**
 * Replies take long enough for core to resend a renewal, and the copy may reach the server after a longer extension.
 * The holder then waits for the shorter lease to end, which it has to notice.
 */
export const resentRenewals: Scenario = async (simulation) => {
  const { random, linkFaults, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(["lease", "lease", "migration"] as const));
  linkFaults.add((_, operation) => {
    if (operation !== "renew") return undefined;
    const delayMs = random.between(2_100, 3_500);
    return random.pick([undefined, { requestDelayMs: delayMs }, { replyDelayMs: delayMs }]);
  });

  await simulation.runClients(backend, 4, { ttl: shortTtl }, async (client) => {
    for (let round = 0; round < rounds; round++) {
      const lock = await client.locks.acquire(client.name, { autoRenew: client.random.chance(0.5) });
      const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
      for (const ttl of [shortTtl, longTtl]) await lock.extend(ttl).catch(ignore("LOCK_LOST", "LOCK_BACKEND"));
      await sleep(2 * shortTtl);
      leave();
      await lock.release();
    }
  });
  linkFaults.clear();
};
