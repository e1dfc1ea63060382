import type { Disturbance } from "../backends/link.js";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import type { Scenario } from "../world/scenario.js";

const ttl = 1_000;

/**
 * A slow link costs no lease while a round trip takes less than two thirds of the ttl, and neither does a slow connect.
 */
export const slowLink: Scenario = async (simulation) => {
  const { random, linkFaults, monitor } = simulation;
  const backend = startBackend(simulation, "lease");
  const roundTrip = (ms: number): Disturbance => {
    const requestDelayMs = ms * random.pick([0, 0.5, 1]);
    return { requestDelayMs, replyDelayMs: ms - requestDelayMs };
  };
  let next = roundTrip(random.between(0.4, 0.95) * ttl);
  let later = roundTrip(random.between(0, 0.45) * ttl);
  linkFaults.add(() => {
    const disturbance = next;
    next = later;
    return disturbance;
  });

  await simulation.runClients(backend, 1, { ttl }, async (client) => {
    const lock = await client.locks.acquire("key");
    const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
    await sleep(2 * ttl);
    later = roundTrip(random.between(0.3, 0.63) * ttl);
    await sleep(5 * ttl);
    if (lock.signal.aborted) simulation.fail("slow link", `${client.name} loses its lock`, lock.key);
    leave();
    await lock.release();
  });
  linkFaults.clear();
};
