import { type Lock, LockLostError } from "@dlock/core";
import { sleep } from "../time/globals.js";
import { allBackends, startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client } from "../world/simulation.js";

const ttl = 1_000;
const workMs = 5_000;
/** An operator releases its receipt only once, and leaves it to this ttl if that fails. */
const receiptTtlMs = 30_000;
const key = "key";

/** Operators release locks by force while their holders work or hang, and servers lose their data. */
export const forceRelease: Scenario = async (simulation) => {
  const { random, monitor, scheduler } = simulation;
  const backend = startBackend(simulation, random.pick(allBackends));
  const working = new Map<string, { readonly client: Client; readonly lock: Lock }>();
  let calls = 0;
  monitor.allowForcedLosses();
  if (random.chance(0.5)) scheduler.director.after(random.next() * workMs, () => random.pick(backend.servers).forget());

  async function hold(client: Client): Promise<void> {
    calls += 1;
    const owner = `${client.name}/${calls}`;
    const lock = await client.locks.acquire(key, { owner }).catch(ignore("LOCK_BACKEND"));
    if (lock === undefined) return;
    const leave = monitor.enter({ holder: client, lock, owner, limit: 1 });
    working.set(owner, { client, lock });
    let keepsOthersOutUntil = 0;
    lock.signal.addEventListener("abort", () => {
      const reason: unknown = lock.signal.reason;
      if (reason instanceof LockLostError && reason.revoked) keepsOthersOutUntil = client.machine.now + lock.ttl / 2;
    });
    const stopWatching = monitor.onRelease(owner, () => {
      // A quorum also releases members that granted the lock too late.
      if (client.servers.length > 2 || client.machine.now >= keepsOthersOutUntil) return;
      simulation.fail("force release", `${owner} releases its revoked lock while its section goes on`, key);
    });
    await sleep(client.random.next() * 2 * ttl);
    // No renewal follows this loss, so only the release can find it.
    if (client.random.chance(0.1)) client.servers.forEach((server) => server.forget());
    stopWatching();
    working.delete(owner);
    leave();
    await release(client, lock, owner);
  }

  /** Timely first replies that rule out the lock have to reach the holder. */
  async function release({ machine, servers, needed }: Client, lock: Lock, owner: string): Promise<void> {
    const certainUntil = machine.now + lock.certainFor();
    const ousted = monitor.oustedClaims(key, owner).filter(({ isGranted, released }) => isGranted && !released.aborted);
    const isReleased = await lock.release();
    const isProven = ousted.filter(({ wasMissing }) => wasMissing).length > servers.length - needed;
    if (isReleased && isProven && machine.now < certainUntil) {
      simulation.fail("missed loss", `${owner} is not told that its release found no hold`, key);
    }
  }

  async function operate(client: Client): Promise<void> {
    await sleep(client.random.next() * 2 * ttl);
    const grace = client.random.pick([0, 200, 3_000, 3_000]);
    const result = await client.locks.forceRelease(key, { any: true, grace }).catch(ignore("LOCK_BACKEND"));
    simulation.trace.add(`forced ${result?.ended.map(({ owner }) => owner).join()}, certain: ${result?.certain}`, key);
    if (!result?.certain) return;
    for (const { owner, fencingToken } of result.ended) {
      const section = working.get(owner);
      if (section === undefined || section.lock.signal.aborted) continue;
      // A waiter whose grant was forced before it arrived acquires again. That is a later hold, with a larger token.
      if (section.lock.fencingToken > fencingToken) continue;
      const { isPaused, hasCrashed } = section.client.machine;
      if (!isPaused && !hasCrashed) simulation.fail("force release", `certain, but ${owner} does not know`, key);
    }
  }

  const repeat = (step: (client: Client) => Promise<void>) => async (client: Client) => {
    while (simulation.now < workMs) await step(client);
  };
  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 2, { ttl, backendTimeout: 3_000 }, repeat(hold)),
    simulation.runClients(backend, 2, { ttl, backendTimeout: 3_000 }, repeat(operate)),
  ]);
  await sleep(receiptTtlMs);
};
