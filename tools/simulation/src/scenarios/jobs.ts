import type { Lock } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { allBackends, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client } from "../world/simulation.js";

const every = 30_000;
/** Faults hit the first tick. The lock of a job that crashed there may cost the second, but not the third. */
const ticks = 3;
const firstTickAt = 1_000;
const key = "job";

/** Every client calls `once` at every tick. */
export const jobs: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, random.pick(allBackends), { sessionTimeoutMs: 6_000 });
  const hasSessions = backend.servers.some(({ options }) => options.alive === "session");
  const runs = Array.from({ length: ticks }, (): { client: Client; lock: Lock }[] => []);
  const skips = runs.map(() => 0);
  const clients = 3;
  const maxLagMs = random.pick([0, 20, 2_000]);

  async function run(client: Client, tick: number, lock: Lock): Promise<void> {
    for (const earlier of runs[tick] ?? []) {
      // The manual allows a second run where the lock of the first has ended with its session or its process.
      const { hasCrashed, isPaused } = earlier.client.machine;
      if (hasSessions && (earlier.lock.signal.aborted || hasCrashed || isPaused)) continue;
      simulation.fail("once", `${client.name} runs tick ${tick} after ${earlier.client.name}`, key);
    }
    runs[tick]?.push({ client, lock });
    const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
    await sleep(client.random.pick([1, 500, 12_000]));
    leave();
  }

  await Promise.all([
    injectFaults(simulation, { from: firstTickAt - 500, until: firstTickAt + 2_000, scaleMs: 3_000 }),
    simulation.runClients(backend, clients, {}, async (client) => {
      for (let tick = 0; tick < ticks; tick++) {
        const untilTickMs = firstTickAt + tick * every - simulation.now;
        if (untilTickMs < 0) continue;
        await sleep(untilTickMs + client.random.next() * maxLagMs);
        const call = once(client.locks, key, { every }, (lock) => run(client, tick, lock));
        const outcome = await call.then((ran) => (ran ? "ran" : "skipped"), ignore("LOCK_BACKEND", "LOCK_LOST"));
        simulation.trace.add(`tick ${tick}: ${outcome ?? "failed"}`, key);
        if (outcome === "skipped") skips[tick] = (skips[tick] ?? 0) + 1;
      }
    }),
  ]);
  if (skips[0] === clients) simulation.fail("once", "every client skipped the first tick, and none failed", key);
  if (runs.at(-1)?.length !== 1) simulation.fail("once", "the job does not run once after the faults", key);
  await sleep(every);
};
