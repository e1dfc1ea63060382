import { isLockError, type Lock, type LockErrorCode } from "@dlock/core";
import { sleep } from "../time/globals.js";
import { holdsOfOwner } from "./monitor.js";
import type { Client, Simulation } from "./simulation.js";

/** Longer than the longest ttl of any scenario, after which the lock of a crashed client is free. */
const progressTimeoutMs = 60_000;
/** Timers count whole milliseconds. */
const timerErrorMs = 2;

/** Starts a backend, runs clients and faults on it, and resolves when the clients are done and the faults are over. */
export type Scenario = (simulation: Simulation) => Promise<void>;

/** Returns a rejection handler that ignores errors with these codes. Any other error fails the run. */
export function ignore(...codes: readonly LockErrorCode[]): (error: unknown) => undefined {
  return (error) => {
    if (isLockError(error) && codes.includes(error.code)) return undefined;
    throw error;
  };
}

/** Fails the run if a call that has just begun times out early, or outlasts its `waitTimeout` except in a pause. */
export async function checkedWait<Result>(
  simulation: Simulation,
  { machine, name }: Client,
  waitTimeout: number,
  call: Promise<Result>,
): Promise<Result> {
  const deadline = machine.now + waitTimeout;
  try {
    return await call;
  } catch (error) {
    const isEarly = isLockError(error, "LOCK_TIMEOUT") && machine.now < deadline - timerErrorMs;
    if (isEarly) simulation.fail("timing", `${name} times out before its waitTimeout of ${waitTimeout} ms`);
    throw error;
  } finally {
    const isLate = waitTimeout > 0 && machine.now > deadline + timerErrorMs && !machine.isResuming;
    if (isLate) simulation.fail("timing", `${name} waits beyond its waitTimeout of ${waitTimeout} ms`);
  }
}

/**
 * Releases the lock. Once that is confirmed, its signal must stay quiet. With `soleOwner`, an owner that no other call
 * uses, enough servers must also have removed the hold.
 */
export async function checkedRelease(
  simulation: Simulation,
  client: Client,
  lock: Lock,
  soleOwner?: string,
): Promise<void> {
  const { key } = lock;
  const owned = soleOwner === undefined ? [] : client.servers.flatMap((server) => holdsOfOwner(server, key, soleOwner));
  // An earlier attempt of the same call may have a hold too, whose release is still on its way. That hold is no part of
  // this lock, and `checkNothingIsLeft` covers it. Nor is the hold that a duplicate of a refused single try has won.
  const holds = owned.filter(({ claimant: { request, released, isRefused, isRestored } }) => {
    const isUnknownToCore = isRefused && isRestored && !request.join;
    return !released.aborted && !isUnknownToCore;
  });
  if (!(await lock.release())) return;
  lock.signal.addEventListener("abort", () => simulation.fail("release", `${client.name} loses a released lock`, key));
  const freed = client.servers.filter((server) => !server.holdsOf(key).some((hold) => holds.includes(hold)));
  if (freed.length < client.needed) simulation.fail("release", `${soleOwner} gets its confirmation too early`, key);
}

/** Checks what has to hold after every scenario: the clients clean up, and each of them can get every lock. */
export async function checkRecovery(simulation: Simulation): Promise<void> {
  await checkNothingIsLeft(simulation);
  const { clients, monitor } = simulation;
  for (const [key, limit] of monitor.limits) {
    await Promise.all(
      clients.map((client) => simulation.runOn(client, () => checkProgress(simulation, client, key, limit))),
    );
  }
  await Promise.all(clients.map((client) => simulation.runOn(client, () => client.locks.close())));
}

async function checkProgress(simulation: Simulation, client: Client, key: string, limit: number): Promise<void> {
  const orphans = simulation.servers
    .flatMap((server) => server.holdsOf(key))
    .filter(({ claimant }) => claimant.client.hasCrashed)
    .map((hold) => ({ hold, expiresAt: hold.expiresAt }));
  try {
    await client.locks.withLock(key, { limit, waitTimeout: progressTimeoutMs }, async (lock) => {
      const leave = simulation.monitor.enter({ holder: client, lock, owner: client.name, limit });
      await sleep(1);
      leave();
    });
  } catch (error) {
    // A stranded renewal of a crashed client has arrived during the wait, so the faults were not over. Such a renewal
    // keeps the lock for another ttl: see "Unknown outcomes" in the design.
    const wasRenewed = orphans.some(({ hold, expiresAt }) => hold.expiresAt !== expiresAt);
    if (wasRenewed && isLockError(error, "LOCK_TIMEOUT")) return checkProgress(simulation, client, key, limit);
    simulation.fail("progress", `${client.name} fails although the faults are over: ${String(error)}`, key);
  }
}

/** With a ttl of 30 seconds, this time is too short for a lease to expire: core has to release it. */
async function checkNothingIsLeft(simulation: Simulation): Promise<void> {
  // A request without a reply times out after four seconds, and is then repeated within a second.
  await sleep(10_000);
  for (const server of simulation.servers) {
    const left = server.claimants.find(({ client, request, isRestored, shortening, released }) => {
      // A single try needs no release after its cooldown, and core cannot know that a duplicate has lengthened it.
      const isLengthenedCooldown = shortening === "undone" && !request.join && !released.aborted;
      return !client.hasCrashed && !isRestored && !isLengthenedCooldown && !simulation.leftToExpire.has(request.owner);
    });
    if (left === undefined) continue;
    simulation.fail("cleanup", `${left.label} is left on ${server.machine.name}`, left.request.key);
  }
}
