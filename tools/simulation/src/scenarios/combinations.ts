import { type AcquireOptions, type Lock, LockTimeoutError } from "@dlock/core";
import { withLocks } from "@dlock/core/recipes";
import { Random } from "@dlock/testbed/random";
import { sleep } from "../time/globals.js";
import { allBackends, type BackendKind, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { RandomSection, type Step } from "../world/random-section.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client, Simulation } from "../world/simulation.js";

const ttl = 1_000;
const workMs = 4_000;

/** Each returns options to add. Where two conflict, the later one replaces the earlier. */
const variations = {
  handoff: () => ({ handoff: { local: 3 } }),
  shared: () => ({ mode: "shared", handoff: undefined }),
  autoRenew: () => ({ autoRenew: false, handoff: undefined }),
  ttl: (random) => ({ ttl: random.pick([400, 3_000]) }),
  maxHold: (random) => ({ maxHold: random.pick([100, 1_500]) }),
  backendTimeout: () => ({ backendTimeout: 300 }),
  reentrant: () => ({ reentrant: true }),
  signal: (random) => ({ signal: abortAfter(random.pick([5, 500]) * random.next()) }),
} satisfies Record<string, (random: Random) => AcquireOptions>;

/** What the workers choose from. A few features meet much more often if the others are left out. */
interface Mix {
  readonly backends: readonly BackendKind[];
  readonly keys: readonly string[];
  /** The probabilities with which a client may use each option, where they differ from `usualShares`. */
  readonly shares: Partial<Record<keyof typeof variations, readonly number[]>>;
  readonly calls: readonly ("wait" | "try" | "set" | "permit")[];
  readonly steps: readonly Step[];
}

const usualShares = [0, 0, 0, 0.2, 0.9];

/** All features together. */
export const combinations: Scenario = combine({
  // A single server supports the most calls.
  backends: ["lease", "lease", "lease", "session", ...allBackends],
  keys: ["a", "b"],
  // Two other options cancel a hand-off.
  shares: { handoff: [0, 1, 1] },
  calls: ["wait", "wait", "wait", "wait", "try", "set", "permit"],
  steps: ["work", "extend", "downgrade", "reenter"],
});

/** A claim passes to a waiter that has other options, or after its holder has changed it. */
export const changedHandoffs: Scenario = combine({
  backends: ["lease"],
  keys: ["a"],
  shares: { handoff: [1], shared: [0, 0.2], autoRenew: [0], ttl: [0, 0.2, 0.5], backendTimeout: [0], signal: [0] },
  calls: ["wait"],
  steps: ["work", "work", "extend", "downgrade"],
});

/** Nested calls rely on a lock while its holder downgrades or releases it. */
export const nestedCalls: Scenario = combine({
  backends: ["lease", "session"],
  keys: ["a", "b"],
  shares: { shared: [0, 0.2], signal: [0] },
  calls: ["wait"],
  steps: ["reenter", "downgrade"],
});

/** The reason is an error that the workers expect anyway. */
function abortAfter(ms: number): AbortSignal {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new LockTimeoutError("any key", ms)), ms);
  return controller.signal;
}

/**
 * Workers combine options, ways to acquire and calls on the lock at random. Each client uses an option never, sometimes
 * or nearly always, because calls with equal options share claims, and so reach states that different ones do not.
 */
function combine(mix: Mix): Scenario {
  return (simulation) => runMix(simulation, mix);
}

async function runMix(simulation: Simulation, mix: Mix): Promise<void> {
  const backend = startBackend(simulation, simulation.random.pick(mix.backends));

  async function call(client: Client, own: Random, options: AcquireOptions): Promise<unknown> {
    const { locks } = client;
    const { keys } = mix;
    const task = (lock: Lock, used = options): Promise<void> =>
      new RandomSection(simulation, client, own, lock, used).run(mix.steps);
    const waiting = { ...options, waitTimeout: own.pick([100, 3_000, 3_000]) };
    const kind = own.pick(mix.calls);
    if (kind === "try") return locks.tryWithLock(own.pick(keys), options, task);
    if (kind === "set") {
      return withLocks(locks, keys, waiting, (set) => Promise.all(set.locks.map((lock) => task(lock))));
    }
    if (kind === "wait" || !locks.guarantees.modes.includes("semaphore")) {
      return locks.withLock(own.pick(keys), waiting, task);
    }
    const permit = { ...waiting, limit: 2, mode: "exclusive", handoff: undefined } as const;
    return locks.withLock("permits", permit, (lock) => task(lock, permit));
  }

  async function work(client: Client, own: Random, shares: readonly number[]): Promise<void> {
    while (simulation.now < workMs) {
      const chosen = Object.values(variations).filter((_, index) => own.chance(shares[index] ?? 0));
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
      const names = Object.keys(variations) as (keyof typeof variations)[];
      const shares = names.map((name) => client.random.pick(mix.shares[name] ?? usualShares));
      const workers = Array.from({ length: 4 }, () => work(client, new Random(client.random.fork()), shares));
      if (client.random.chance(0.25)) workers.push(redeploy(client));
      await Promise.all(workers);
    }),
  ]);
}
