import type { FencingToken } from "@dlock/core";
import { acquireById, createTicket, extendById, releaseById, withTicket } from "@dlock/core/recipes";
import { Random } from "@dlock/testbed/random";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { ignore, type Scenario } from "../world/scenario.js";
import type { Client, Simulation } from "../world/simulation.js";

const ttl = 1_000;
const idTtl = 4_000;
/** The margin is for the drift of the server's clock. */
const certainMs = 0.99 * idTtl;
const workMs = 5_000;

/** Waits for a while, and fails the run if the hold with this token has ended before `until`. */
async function relyOn(
  simulation: Simulation,
  client: Client,
  key: string,
  token: FencingToken | undefined,
  until: number,
): Promise<void> {
  await sleep(client.random.pick([5, 100, 500]) * client.random.next());
  const [hold] = client.servers[0]?.holdsOf(key) ?? [];
  if (simulation.now < until && (hold === undefined || hold.token !== token)) {
    simulation.fail("tickets", `the id of ${client.name} does not keep the lock for its ttl`, key);
  }
}

/**
 * Random faults rarely leave a transfer unconfirmed. This one resets a connection while its request is on the way, and
 * often refuses connections until the call, and any cleanup that it starts, have given up.
 */
function interruptRequests(simulation: Simulation, backendTimeout: number): void {
  const random = new Random(simulation.random.fork());
  let downUntil = 0;
  simulation.linkFaults.add((_link, operation) => {
    if (operation !== "acquire" || simulation.now > workMs) return undefined;
    if (simulation.now < downUntil) return { isRefused: true };
    if (random.chance(0.88)) return undefined;
    if (random.chance(0.5)) downUntil = simulation.now + Math.min(ttl, 2.5 * backendTimeout);
    return { isReset: true, requestDelayMs: random.between(0.3, 1) * Math.min(300, backendTimeout) };
  });
}

/** Each client uses one id again and again, so anything that an earlier call left running would end a later lock. */
export const ids: Scenario = async (simulation) => {
  const key = "key";
  async function useId(client: Client): Promise<void> {
    const { locks, name, random } = client;
    let sentAt = simulation.now;
    const { fencingToken } = await acquireById(locks, key, name, { ttl: idTtl, waitTimeout: random.pick([0, 2_000]) });
    await relyOn(simulation, client, key, fencingToken, sentAt + certainMs);
    sentAt = simulation.now;
    if (random.chance(0.3) && (await extendById(locks, key, name, { ttl: idTtl }))) {
      await relyOn(simulation, client, key, fencingToken, sentAt + certainMs);
    }
    await releaseById(locks, key, name);
  }

  const backend = startBackend(simulation, "lease");
  const options = { ttl, backendTimeout: simulation.random.pick([100, 100, 400, 3_000]) };
  interruptRequests(simulation, options.backendTimeout);
  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, simulation.random.pick([1, 1, 2]), options, async (client) => {
      while (simulation.now < workMs) {
        await useId(client).catch(ignore("LOCK_BACKEND", "LOCK_TIMEOUT", "LOCK_LOST"));
        await sleep(20);
      }
    }),
  ]);
};

/** Each job fails a few times. Its ticket must hold the lock between the attempts, whenever the return was confirmed. */
export const ticketRetries: Scenario = async (simulation) => {
  const key = "key";
  const failure = new Error("the job failed");

  /** Resolves with true if the job should be retried. */
  async function attempt(client: Client, ticket: string): Promise<boolean> {
    let isConfirmed = false;
    let failedAt = 0;
    const stopListening = client.locks.on("released", () => {
      isConfirmed = true;
    });
    try {
      await withTicket(client.locks, ticket, { retryTtl: idTtl }, async (lock) => {
        const leave = simulation.monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
        await sleep(50 * client.random.next());
        leave();
        failedAt = simulation.now;
        if (client.random.chance(0.7)) throw failure;
      });
      return false;
    } catch (error) {
      if (error !== failure) throw error;
    } finally {
      stopListening();
    }
    const [hold] = client.servers[0]?.holdsOf(key) ?? [];
    const token = hold?.claimant.request.owner === `ticket from ${client.name}` ? hold.token : undefined;
    if (isConfirmed) await relyOn(simulation, client, key, token, failedAt + certainMs);
    return true;
  }

  async function runJob(client: Client): Promise<void> {
    const ticket = await client.locks.withLock(key, (lock) => createTicket(lock, { ttl }));
    let shouldRetry = true;
    while (shouldRetry) shouldRetry = await attempt(client, ticket);
  }

  const backend = startBackend(simulation, "lease");
  const options = { ttl, backendTimeout: simulation.random.pick([500, 3_000]) };
  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 2, options, async (client) => {
      while (simulation.now < workMs) await runJob(client).catch(ignore("LOCK_BACKEND", "LOCK_LOST"));
    }),
  ]);
};
