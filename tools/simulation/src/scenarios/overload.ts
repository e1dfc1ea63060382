import { Capacity } from "../backends/capacity.js";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { ignore, type Scenario } from "../world/scenario.js";

const surgeMs = 8_000;
/** The admission control has this long to adapt to the surge, and to its end. */
const settleMs = 3_000;

/** At three times its capacity, a server keeps its throughput and its locks, wastes few requests, and recovers. */
export const overload: Scenario = async (simulation) => {
  const { random, linkFaults, fail } = simulation;
  const backend = startBackend(simulation, random.pick(["lease", "session"]), { sessionTimeoutMs: 10_000 });
  const locksPerSecond = random.between(20, 30);
  const capacity = new Capacity(2 * locksPerSecond);
  const clients = random.pick([1, 2]);
  const since = simulation.now;
  const elapsedMs = (): number => simulation.now - since;
  const successes: number[] = [];
  linkFaults.add(capacity.fault);

  await simulation.runClients(backend, clients, { ttl: 10_000, waitTimeout: 2_000 }, async (client) => {
    const { locks, name } = client;
    const held = await locks.acquire(name);
    const call = async (key: string): Promise<void> => {
      const mustSucceed = elapsedMs() > surgeMs + settleMs;
      const count = await locks.withLock(key, () => successes.push(elapsedMs())).catch(ignore("LOCK_BACKEND"));
      if (count === undefined && mustSucceed) fail("overload", `${name} still fails after the surge`, key);
    };
    const calls: Promise<void>[] = [];
    while (elapsedMs() < surgeMs + settleMs + 1_000) {
      calls.push(call(`${name}:${calls.length}`));
      const rate = ((elapsedMs() < surgeMs ? 3 : 0.5) * locksPerSecond) / clients;
      await sleep(client.random.between(0, 2_000 / rate));
    }
    await Promise.all(calls);
    if (!(await held.release())) fail("overload", `${name} loses its lock`, name);
  });
  linkFaults.clear();

  const inSurge = successes.filter((ms) => ms >= settleMs && ms < surgeMs).length;
  const share = (inSurge * 1_000) / (surgeMs - settleMs) / locksPerSecond;
  if (share < 0.7) fail("overload", `only ${share.toFixed(2)} of the capacity succeeds`);
  const requests = capacity.requestCount / successes.length;
  if (requests > 2.5) fail("overload", `a success costs ${requests.toFixed(1)} requests`);
};
