import { isLockError, type Signal } from "@dlock/core";
import { leader } from "@dlock/core/recipes";
import type { LinkFault } from "../backends/link.js";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import { repliesLost } from "../world/script.js";
import type { Client, Simulation } from "../world/simulation.js";

const ttl = 1_500;
const election = { lease: 3_000, renewDeadline: 1_000, retry: 300 };
const workMs = 10_000;
/** A timer may be set just before the signal aborts, and counts whole milliseconds. */
const timerErrorMs = 2;
const key = "key";

/** Tasks go on after their signal. A session may still keep others out then, and a reentrant call has to fail. */
export const stoppingTasks: Scenario = (simulation) =>
  runWithFaults(simulation, async (client, owner) => {
    const { locks } = client;
    const section = locks.withLock(key, { owner }, async (lock) => {
      const leave = simulation.monitor.enter({ holder: client, lock, owner, limit: 1 });
      await workAndStop(simulation, client, owner, lock.signal, Number.POSITIVE_INFINITY);
      leave();
      if (!lock.signal.aborted) return;
      const outcome = await locks.withLock(key, { reentrant: true }, () => {}).catch((error: unknown) => error);
      if (!isLockError(outcome, "LOCK_LOST")) simulation.fail("stopping", `${owner} wins its lost lock back`, key);
    });
    await section.catch(ignore("LOCK_LOST", "LOCK_BACKEND"));
  });

/** Leaders go on after they have stepped down. */
export const stoppingLeaders: Scenario = (simulation) =>
  runWithFaults(simulation, async (client, owner) => {
    for await (const term of leader(client.locks, key, { ...election, owner }).terms()) {
      await workAndStop(simulation, client, owner, term.signal, election.lease - election.renewDeadline);
      break;
    }
  });

async function runWithFaults(
  simulation: Simulation,
  hold: (client: Client, owner: string) => Promise<void>,
): Promise<void> {
  const backend = startBackend(simulation, simulation.random.pick(["lease", "session"]), { sessionTimeoutMs: ttl });
  let calls = 0;
  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 3, { ttl, backendTimeout: 3_000 }, async (client) => {
      while (simulation.now < workMs) {
        calls += 1;
        await hold(client, `${client.name}/${calls}`);
      }
    }),
  ]);
}

/**
 * Works, and goes on for a while if the signal has aborted. Fails if core releases the lock before it has to, which is
 * `maxStopMs` after the signal, when a lease is lost, or half a ttl after a session has become uncertain.
 */
async function workAndStop(
  simulation: Simulation,
  { machine, random, locks }: Client,
  owner: string,
  signal: Signal,
  maxStopMs: number,
): Promise<void> {
  let keptUntil = Number.POSITIVE_INFINITY;
  const keepFor = (ms: number): void => {
    keptUntil = Math.min(keptUntil, machine.now + ms);
  };
  signal.addEventListener("abort", () => keepFor(maxStopMs));
  const stopListening = locks.on("lost", () => keepFor(locks.guarantees.alive === "lease" ? 0 : ttl / 2));
  const stopWatching = simulation.monitor.onRelease(owner, () => {
    if (machine.now >= keptUntil - timerErrorMs) return;
    simulation.fail("stopping", `${owner} releases its lock while its work is stopping`, key);
  });
  // Random faults seldom leave a lock both uncertain and alive, which lost replies always do.
  const loseReplies: LinkFault = (link) => (link.client === machine ? repliesLost : undefined);
  if (random.chance(0.3)) simulation.linkFaults.add(loseReplies);
  await sleep(random.next() * 2 * ttl);
  simulation.linkFaults.delete(loseReplies);
  if (signal.aborted) await sleep(random.next() * ttl);
  stopWatching();
  stopListening();
}
