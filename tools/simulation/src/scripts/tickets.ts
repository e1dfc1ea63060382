import { createTicket, extendTicket, once, releaseTicket, resumeTicket, withTicket } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import type { Scenario } from "../world/scenario.js";
import {
  backendTimeout,
  latencyMs,
  maxBackoffMs,
  refused,
  repliesLost,
  type Script,
  scripted,
} from "../world/script.js";
import type { Client } from "../world/simulation.js";

const key = "key";
const longTtl = 100_000;
const failure = new Error("the task failed");

function issue(script: Script, producer: Client, ttl: number): Promise<string> {
  return script.call(producer, (locks) => locks.withLock(key, (lock) => createTicket(lock, { ttl })));
}

const ticketLengths = scripted(["lease"], async (script, producer, worker) => {
  for (const ttl of script.durations()) {
    const expired = await issue(script, producer, ttl);
    await script.expectHeldFor("a ticket lasts for its ttl", key, ttl);

    const extended = await issue(script, producer, 500);
    script.expect(
      "an expired ticket is not extended",
      !(await script.call(worker, (locks) => extendTicket(locks, expired, { ttl }))),
    );
    script.expect(
      "an expired ticket releases nothing",
      !(await script.call(worker, (locks) => releaseTicket(locks, expired))),
    );
    script.expect("a ticket is extended", await script.call(worker, (locks) => extendTicket(locks, extended, { ttl })));
    await script.expectHeldFor("an extended ticket lasts as long as asked", key, ttl);

    const resumed = await issue(script, producer, longTtl);
    await script.call(worker, (locks) => resumeTicket(locks, resumed, { ttl, autoRenew: false }));
    script.expectMs("a resumed lock gets the worker's ttl", script.leaseMs(key), ttl);
    await script.expectHeldFor("a resumed lock lasts for its ttl", key, ttl);
  }
  const cancelled = await issue(script, producer, longTtl);
  const released = script.call(worker, (locks) => releaseTicket(locks, cancelled));
  await script.disturb(worker, script.random.next() * 1_500, refused);
  script.expect("a ticket is released", await script.expectAfter("releaseTicket retries", released, 0, maxBackoffMs));
  await script.expectHeldFor("a released ticket frees its lock", key, 0);
});

const ticketReturns = scripted(["lease"], async (script, producer, worker) => {
  const fail = (ticket: string, retryTtl: number): Promise<void> => {
    const task = (): Promise<never> => sleep(200).then(() => Promise.reject(failure));
    const call = script.call(worker, (locks) => withTicket(locks, ticket, { retryTtl }, task));
    return script.expectError("withTicket passes the task's error on", call, failure, 200);
  };
  for (const retryTtl of [0, ...script.durations()]) {
    await fail(await issue(script, producer, longTtl), retryTtl);
    await script.expectHeldFor("a failed task keeps the lock for retryTtl", key, retryTtl);
  }

  const ticket = await issue(script, producer, longTtl);
  const waiting = script.acquire(worker, key);
  await fail(ticket, longTtl);
  const retried = await script.call(worker, (locks) => withTicket(locks, ticket, { retryTtl: longTtl }, () => {}));
  script.expect("a retry comes before a waiter of the same process", retried !== undefined);
  await script.release(worker, await script.expectAfter("a success frees the lock", waiting, 0, script.wakeUpMs));
});

/** The server executes a transfer whose reply is lost. An outage may follow, which outlasts the first cleanup. */
const unconfirmedTickets = scripted(["lease"], async (script, producer, worker) => {
  const loseReply = async (client: Client, call: Promise<unknown>, outageMs: number): Promise<void> => {
    const failed = script.expectError("a transfer fails on time", call, "LOCK_BACKEND", backendTimeout);
    await script.disturb(client, latencyMs, repliesLost, "acquire");
    await Promise.all([failed, script.disturb(client, outageMs, refused)]);
  };
  for (const outageMs of [0, script.random.between(2, 6) * backendTimeout]) {
    const lock = await script.acquire(producer, key);
    await loseReply(
      producer,
      script.call(producer, () => createTicket(lock, { ttl: longTtl })),
      outageMs,
    );
    await script.expectHeldFor(
      "a ticket that no caller received is discarded",
      key,
      0,
      // The last retry of a series may have too little time to reach the server, and the next series waits first.
      outageMs === 0 ? 0 : 2 * maxBackoffMs,
    );
  }

  const resumed = await issue(script, producer, longTtl);
  await loseReply(
    worker,
    script.call(worker, (locks) => resumeTicket(locks, resumed, { ttl: longTtl })),
    0,
  );
  await script.expectHeldFor("a failed resumeTicket keeps no lock", key, 0, maxBackoffMs);

  const ticket = await issue(script, producer, longTtl);
  const deliver = () => script.call(worker, (locks) => withTicket(locks, ticket, { retryTtl: longTtl }, () => {}));
  await Promise.all([
    script.disturb(worker, backendTimeout - 100, repliesLost, "acquire"),
    script.expectError("withTicket fails on time", deliver(), "LOCK_BACKEND", backendTimeout),
  ]);
  await sleep(maxBackoffMs);
  script.expect("a ticket whose task never began stays valid", (await deliver()) !== undefined);
});

const jobTickets = scripted(["lease"], async (script, producer, worker) => {
  const atLeast = 10_000 + script.random.below(10_000);
  // The worker reads the end of the tick from its wall clock.
  const skewMs = 200;
  const tickUntil = script.now + atLeast;
  const ran = await script.call(producer, (locks) =>
    once(locks, key, { every: 30_000, atLeast }, (lock) => createTicket(lock, { ttl: 1_000 })),
  );
  script.expectMs("the ticket of a job covers its tick", script.leaseMs(key), atLeast);
  await sleep(script.random.next() * 5_000);
  const deliver = () => script.call(worker, (locks) => withTicket(locks, ran?.result ?? "", { retryTtl: 0 }, () => {}));
  script.expect("the ticket of a job is valid", (await deliver()) !== undefined);
  script.expect("the ticket of a job is used up", (await deliver()) === undefined);
  const restMs = tickUntil - script.now;
  await script.expectHeldFor("a used ticket keeps the rest of the tick", key, restMs - skewMs, restMs + skewMs);
});

export const ticketScripts: Readonly<Record<string, Scenario>> = {
  ticketLengths,
  ticketReturns,
  unconfirmedTickets,
  jobTickets,
};
