import { createTicket, extendTicket, releaseTicket, resumeTicket } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { startBackend } from "../world/backend.js";
import { injectFaults } from "../world/faults.js";
import { checkedRelease, ignore, type Scenario } from "../world/scenario.js";
import type { Client } from "../world/simulation.js";

const ttl = 1_000;
const workMs = 5_000;
const key = "key";

/** Producers turn their locks into tickets, and a queue delivers each ticket to all workers. */
export const tickets: Scenario = async (simulation) => {
  const { random, monitor } = simulation;
  const backend = startBackend(simulation, "lease");
  const queue: string[] = [];
  const consumed = new Set<string>();

  async function produce(client: Client): Promise<void> {
    const lock = await client.locks.acquire(key).catch(ignore("LOCK_BACKEND"));
    if (lock === undefined) return;
    const leave = monitor.enter({ holder: client, lock, owner: client.name, limit: 1 });
    await sleep(client.random.pick([5, 500]) * client.random.next());
    leave();
    const ticketTtl = client.random.pick([200, 1_000, 3_000]);
    // The margin is for the drift of the server's clock.
    const keptUntil = simulation.now + 0.99 * ticketTtl;
    const ticket = await createTicket(lock, { ttl: ticketTtl }).catch(ignore("LOCK_LOST", "LOCK_BACKEND"));
    // Neither this release nor a late renewal may harm the ticket.
    await lock.release();
    if (ticket === undefined) return;
    const ticketToken = backend.servers[0]?.lastTokenOf(key);
    await sleep(client.random.next() ** 3 * 1.2 * ticketTtl);
    const [hold] = backend.servers[0]?.holdsOf(key) ?? [];
    if (simulation.now < keptUntil && hold?.token !== ticketToken) {
      simulation.fail("tickets", `the ticket of ${client.name} does not keep the lock for its ttl`, key);
    }
    queue.push(ticket);
  }

  function consume(client: Client, ticket: string): void {
    if (consumed.has(ticket)) simulation.fail("tickets", `${client.name} consumes a used ticket`, key);
    consumed.add(ticket);
  }

  async function work(client: Client, ticket: string, owner: string): Promise<void> {
    const { locks, random: own } = client;
    if (own.chance(0.3)) await extendTicket(locks, ticket, { ttl: own.pick([100, 2_000]) });
    if (own.chance(0.2)) {
      if (await releaseTicket(locks, ticket)) consume(client, ticket);
      return;
    }
    const lock = await resumeTicket(locks, ticket, { owner });
    if (lock === undefined) return;
    consume(client, ticket);
    const leave = monitor.enter({ holder: client, lock, owner, limit: 1 });
    await sleep(own.next() ** 2 * 1.5 * ttl);
    leave();
    await checkedRelease(simulation, client, lock, owner);
  }

  const options = { ttl, backendTimeout: random.pick([500, 3_000]) };
  await Promise.all([
    injectFaults(simulation, { from: 0, until: workMs, scaleMs: ttl }),
    simulation.runClients(backend, 2, options, async (client) => {
      while (simulation.now < workMs) await produce(client);
    }),
    simulation.runClients(backend, 2, options, async (client) => {
      let next = 0;
      while (simulation.now < workMs) {
        const ticket = queue[next];
        if (ticket === undefined) {
          await sleep(20);
        } else {
          next += 1;
          await work(client, ticket, `${client.name}/${next}`).catch(ignore("LOCK_BACKEND"));
        }
      }
    }),
  ]);
};
