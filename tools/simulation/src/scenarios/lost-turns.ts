import { isLockError, type Lock } from "@dlock/core";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import type { Scenario } from "../world/scenario.js";
import type { Client } from "../world/simulation.js";

const workMs = 2_000;
const key = "key";

/**
 * Many workers of each client take over one key from each other, and the server loses some holds just as their tasks
 * end. No other fault happens, so exactly those calls have to fail, and every task has to start with a real hold.
 */
export const lostTurns: Scenario = async (simulation) => {
  const backend = startBackend(simulation, "lease");
  simulation.monitor.allowForcedLosses();

  async function work({ name, locks, random, servers }: Client): Promise<void> {
    const isOnServer = ({ fencingToken }: Lock): boolean =>
      servers.every((server) => server.inspect(key).holders.some((holder) => holder.fencingToken === fencingToken));
    while (simulation.now < workMs) {
      const losesHold = random.chance(0.1);
      const task = async (lock: Lock): Promise<void> => {
        if (!isOnServer(lock)) simulation.fail("exclusion", `${name} starts a task without a hold on the server`, key);
        await sleep(random.next() * 10);
        if (losesHold) servers.forEach((server) => server.evict(key, lock.fencingToken));
      };
      const isReported = await locks.withLock(key, task).then(
        () => false,
        (error: unknown) => isLockError(error, "LOCK_LOST") || Promise.reject(error),
      );
      if (losesHold && !isReported) simulation.fail("missed loss", `${name} is not told of its loss`, key);
      if (isReported && !losesHold) simulation.fail("false alarm", `${name} is told of a loss that it had not`, key);
    }
  }

  await simulation.runClients(backend, 2, { ttl: 30_000, backendTimeout: 3_000 }, async (client) => {
    await Promise.all(Array.from({ length: 8 }, () => work(client)));
  });
};
