import type { AcquireOptions, Lock } from "@dlock/core";
import { withLocks } from "@dlock/core/recipes";
import { Random } from "@dlock/testbed/random";
import { sleep } from "../time/globals.js";
import { allBackends, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client } from "../world/simulation.js";

const ttl = 1_000;
const workMs = 4_000;
const keys = ["a", "b"];

type Step = "work" | "extend" | "downgrade" | "reenter";

/** Each returns options to add. Where two conflict, the later one replaces the earlier. */
const variations: readonly ((random: Random) => AcquireOptions)[] = [
  () => ({ handoff: { local: 3 } }),
  () => ({ mode: "shared", handoff: undefined }),
  () => ({ autoRenew: false, handoff: undefined }),
  (random) => ({ ttl: random.pick([400, 3_000]) }),
  (random) => ({ maxHold: random.pick([100, 1_500]) }),
  () => ({ backendTimeout: 300 }),
  () => ({ reentrant: true }),
];

/**
 * Workers combine options, ways to acquire and calls on the lock at random. Each client uses an option never, sometimes
 * or nearly always, because calls with equal options share claims, and so reach states that different ones do not.
 */
export const combinations: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  // A single server supports the most calls.
  const backend = startBackend(
    simulation,
    random.pick(["lease", "lease", "lease", "session", ...allBackends] as const),
  );

  async function runSection(client: Client, own: Random, lock: Lock): Promise<void> {
    const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
    for (let left = own.pick([1, 1, 3]); left > 0; left--) {
      const step = takeStep(client, own, lock, own.pick(["work", "extend", "downgrade", "reenter"] as const));
      if (own.chance(0.5)) await step;
      await sleep(own.next() ** 4 * ttl);
    }
    leave();
  }

  function call(client: Client, own: Random, options: AcquireOptions): Promise<unknown> {
    const { locks } = client;
    const task = (lock: Lock): Promise<void> => runSection(client, own, lock);
    const waiting = { ...options, waitTimeout: own.pick([100, 3_000, 3_000]) };
    const kind = own.pick(["wait", "wait", "wait", "wait", "try", "set"] as const);
    if (kind === "try") return locks.tryWithLock(own.pick(keys), options, task);
    if (kind === "set") return withLocks(locks, keys, waiting, (set) => Promise.all(set.locks.map(task)));
    return locks.withLock(own.pick(keys), waiting, task);
  }

  async function work(client: Client, own: Random, shares: readonly number[]): Promise<void> {
    while (simulation.now < workMs) {
      const chosen = variations.filter((_, index) => own.chance(shares[index] ?? 0));
      const options: AcquireOptions = Object.assign({}, ...chosen.map((vary) => vary(own)));
      await call(client, own, options).catch(ignore("LOCK_TIMEOUT", "LOCK_BACKEND", "LOCK_LOST", "LOCK_CLOSED"));
      await sleep(own.next() * 50);
    }
  }

  /** Closes the locks in the middle of the work, and exits a little later, so that another client takes over. */
  async function redeploy(client: Client): Promise<void> {
    await sleep(client.random.next() * workMs);
    const grace = client.random.pick([0, 200, 2 * ttl]);
    await client.locks.close({ grace, timeout: client.random.pick([undefined, grace + 300]) });
    await sleep(client.random.next() * ttl);
    simulation.scheduler.director.after(0, () => simulation.crash(client));
    await sleep(workMs);
  }

  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 2, { ttl, backendTimeout: 3_000 }, async (client) => {
      // The first variation needs a larger share, because two others cancel it.
      const shares = variations.map((_, index) => client.random.pick(index === 0 ? [0, 1, 1] : [0, 0, 0, 0.2, 0.9]));
      const workers = Array.from({ length: 4 }, () => work(client, new Random(client.random.fork()), shares));
      if (client.random.chance(0.25)) workers.push(redeploy(client));
      await Promise.all(workers);
    }),
  ]);
};

async function takeStep({ locks }: Client, random: Random, lock: Lock, step: Step): Promise<void> {
  if (step === "extend") {
    await lock.extend(random.pick([300, ttl, 3_000])).catch(ignore("LOCK_LOST", "LOCK_BACKEND"));
  } else if (step === "downgrade") {
    // Quorums, migrations and re-entered holds refuse it.
    await lock.downgrade().catch(ignore("LOCK_LOST", "LOCK_BACKEND", "LOCK_CONFIG"));
  } else if (step === "reenter") {
    const options = { reentrant: true, mode: lock.mode, waitTimeout: ttl };
    const inner = locks.withLock(lock.key, options, () => sleep(random.next() * 100));
    await inner.catch(ignore("LOCK_LOST", "LOCK_BACKEND", "LOCK_TIMEOUT", "LOCK_REENTRY", "LOCK_CLOSED"));
  }
}
