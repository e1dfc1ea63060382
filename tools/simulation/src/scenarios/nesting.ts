import { type AcquireOptions, isLockError } from "@dlock/core";
import { withLocks } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { allBackends, type BackendKind, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client } from "../world/simulation.js";

const ttl = 6_000;
const workMs = 30_000;
const keys = ["a", "b", "c", "d", "e"];

/** Every call nests its keys in the same order, and some tasks are long. No call may be refused. */
export const orderedNesting: Scenario = nesting(allBackends, true);

/** Calls nest their keys in any order, and all of them must end. A migration's stages can list different tokens. */
export const deadlocks: Scenario = nesting(["lease", "lease", "session", "quorum", "mixed quorum"], false);

function nesting(kinds: readonly BackendKind[], isOrdered: boolean): Scenario {
  return async (simulation) => {
    const backend = startBackend(simulation, simulation.random.pick(kinds));
    const semaphore = simulation.random.pick([...keys, "none"]);

    async function nest(client: Client, [key, ...inner]: readonly string[]): Promise<void> {
      const { locks, random } = client;
      if (key === undefined) return sleep(random.pick([100, 100, 2_000, isOrdered ? 25_000 : 12_000]));
      const { modes } = locks.guarantees;
      const goOn = (rest: readonly string[]) => sleep(random.next() * 500).then(() => nest(client, rest));
      const [next, ...rest] = inner;
      if (next !== undefined && ![key, next].includes(semaphore) && random.chance(0.2)) {
        return withLocks(locks, [key, next], () => goOn(rest));
      }
      let options: AcquireOptions = {};
      if (key === semaphore) options = modes.includes("semaphore") ? { limit: 2 } : {};
      else if (modes.includes("shared") && random.chance(0.25)) options = { mode: "shared" };
      return locks.withLock(key, options, () => goOn(inner));
    }

    async function work(client: Client): Promise<void> {
      while (simulation.now < workMs) {
        const chosen = [...new Set([1, 2, 3].map(() => client.random.pick(keys)))];
        await nest(client, isOrdered ? chosen.toSorted() : chosen).catch((error: unknown) => {
          if (!isLockError(error, "LOCK_DEADLOCK")) ignore("LOCK_BACKEND", "LOCK_LOST")(error);
          else if (isOrdered) simulation.fail("deadlock", `${client.name} is refused without a cycle`, error.key);
        });
        await sleep(client.random.next() * 1_000);
      }
    }

    await Promise.all([
      injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
      simulation.runClients(backend, 3, { ttl }, async (client) => {
        await Promise.all([work(client), work(client)]);
      }),
    ]);
  };
}
