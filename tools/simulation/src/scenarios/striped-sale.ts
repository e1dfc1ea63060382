import type { Lock } from "@dlock/core";
import { nextStripe, striped } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { allBackends, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client } from "../world/simulation.js";

const ttl = 1_000;
const workMs = 3_000;

/** Several buyers in each client take any stripe, or one particular stripe, and some of them decline what they get. */
export const stripedSale: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(allBackends));
  const [stripes, buyers] = [random.pick([1, 2, 3, 10]), random.pick([1, 4, 8])];

  async function buy(client: Client): Promise<void> {
    const stock = striped(client.locks, "key", stripes);
    const visited = new Set<number>();
    const sell = async (lock: Lock, stripe: number): Promise<typeof nextStripe | undefined> => {
      if (lock.key !== stock.keyOf(stripe) || visited.has(stripe)) {
        simulation.fail("outcome", `${client.name} gets the wrong lock for stripe ${stripe}`, lock.key);
      }
      visited.add(stripe);
      const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
      await sleep(client.random.next() ** 3 * 200);
      leave();
      return client.random.below(3) === 0 ? nextStripe : undefined;
    };
    const options = { waitTimeout: client.random.pick([0, 300, Infinity, Infinity]) };
    const isAnyStripe = client.random.below(3) > 0;
    const sale = isAnyStripe
      ? stock.withAnyStripe(options, sell)
      : client.locks.withLock(stock.keyOf(0), options, (lock) => sell(lock, 0));
    await sale.catch(ignore("LOCK_TIMEOUT", "LOCK_BACKEND", "LOCK_LOST"));
  }

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 3, { ttl, backendTimeout: 3_000 }, async (client) => {
      const keepBuying = async (): Promise<void> => {
        while (simulation.now < workMs) {
          await sleep(client.random.next() * 200);
          await buy(client);
        }
      };
      await Promise.all(Array.from({ length: buyers }, keepBuying));
    }),
  ]);
};
