import { nextStripe, striped } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import { allBackends } from "../world/backend.js";
import type { Scenario } from "../world/scenario.js";
import { defaultTtl, latencyMs, refused, scripted } from "../world/script.js";

const key = "key";
const reentrant = { reentrant: true };

const reentry = scripted(["lease", "session"], async (script, client, reader) => {
  const workMs = script.random.between(200, 1_000);
  const work = (): Promise<void> => sleep(workMs);
  const deadlock = script.call(client, (locks) => locks.withLock(key, () => locks.acquire(key)));
  await script.expectError("a call that would deadlock is refused", deadlock, "LOCK_REENTRY", 0);

  const nested = script.call(client, (locks) => {
    const reenterTwice = (): Promise<void> =>
      locks.withLock(key, reentrant, () => locks.withLock(key, reentrant, work));
    return locks.withLock(key, () => Promise.all([reenterTwice(), reenterTwice(), reenterTwice()]));
  });
  await sleep(latencyMs);
  await script.expectHeldFor("nested calls run in turn under one hold", key, 3 * workMs - latencyMs);
  await nested;

  const inner = await script.call(client, (locks) =>
    locks.withLock(key, () => locks.acquire(key, { ...reentrant, mode: "shared" })),
  );
  const reading = script.acquire(reader, key, { mode: "shared" });
  await script.release(reader, await script.expectAfter("a nested reader alone admits other readers", reading, 0));
  script.expect("a nested reader outlives its section", script.holds(key).length === 1);
  await script.release(client, inner);

  const blocked = script.call(client, (locks) =>
    locks.withLock(key, () => Promise.all([locks.acquire(key, reentrant), locks.acquire(key, reentrant)])),
  );
  await sleep(workMs);
  script.evict(script.holds(key));
  await script.expectError("a loss ends the nested calls that wait", blocked, "LOCK_LOST", 0, defaultTtl / 3);

  const overrun = script.call(client, (locks) => locks.withLock(key, { ttl: 150, autoRenew: false }, work));
  await script.expectError("withLock reports a loss after its task", overrun, "LOCK_LOST", workMs);
});

const stripes = scripted(["lease", "session"], async (script, client, holder) => {
  const pool = striped(client.locks, key, 2);
  const held = await script.call(holder, (locks) => locks.acquireAll([pool.keyOf(0), pool.keyOf(1)]));
  const impatient = script.call(client, () => pool.withAnyStripe({ waitTimeout: 700 }, () => {}));
  await script.expectError("all stripes share one waitTimeout", impatient, "LOCK_TIMEOUT", 700);

  const waiting = script.call(client, () => pool.withAnyStripe((lock) => lock.key));
  await script.disturb(client, script.random.pick([1, 100]), refused);
  await sleep(script.random.between(300, 1_000));
  const freed = script.random.pick(held.locks);
  await script.release(holder, freed);
  const used = await script.expectAfter("any free stripe reaches a waiter", waiting, 0, script.wakeUpMs);
  script.expect("the task runs under the free stripe", used === freed.key);
  await script.expectNothingLeft("the wait for the other stripe ends", client);

  const visited: number[] = [];
  const search = script.call(client, () =>
    pool.withAnyStripe((_lock, stripe) => {
      visited.push(stripe);
      return nextStripe;
    }),
  );
  await sleep(100);
  await script.release(holder, held);
  await search;
  script.expect("nextStripe visits each stripe once", visited.length === 2 && visited[0] !== visited[1]);
  const keyed = await script.call(client, () => pool.withLock("order", (lock) => lock.key));
  script.expect("a key has a fixed stripe", keyed === pool.keyOf(pool.stripeOf("order")));
});

const stripeQueue = scripted(["lease", "session"], async (script, client, holder) => {
  const pool = striped(client.locks, key, 9 + script.random.below(20));
  const keys = Array.from({ length: pool.stripes }, (_, stripe) => pool.keyOf(stripe));
  const held = await script.call(holder, (locks) => locks.acquireAll(keys));
  const served: number[] = [];
  const buy = (buyer: number): Promise<void> =>
    pool.withAnyStripe(() => {
      served.push(buyer);
      return sleep(20);
    });
  const buyers = Array.from({ length: script.random.pick([1, 3, 40]) }, (_, buyer) => buyer);
  const sales = script.call(client, () => Promise.all(buyers.map(buy)));
  await sleep(script.random.between(100, 3_000));
  await script.release(holder, script.random.pick(held.locks));
  const maxMs = 3_000 + buyers.length * (20 + latencyMs + script.wakeUpMs);
  await script.expectAfter("one free stripe among many serves all buyers", sales, 0, maxMs);
  script.expect("the buyers of a process are served in order", served.join() === buyers.join());
  await script.expectNothingLeft("the waits for the other stripes end", client, latencyMs);
  await script.release(holder, held);
});

const closing = scripted(allBackends, async (script, ...clients) => {
  const workMs = script.random.between(1_000, 2_000);
  for (const [index, client] of clients.entries()) {
    const grace = index * 0.7 * workMs;
    const lock = await script.acquire(client, key);
    const waiting = script.acquire(client, key);
    await sleep(100);
    const closed = script.call(client, (locks) => locks.close({ grace }));
    const work = sleep(workMs).then(() => script.release(client, lock));
    await script.expectError("close rejects the waiters immediately", waiting, "LOCK_CLOSED", 0);
    const dueMs = Math.min(grace, workMs);
    // On a quorum, close also waits for a waiter that is between two votes.
    await script.expectAfter("close waits for the holder, up to the grace", closed, dueMs, dueMs + script.wakeUpMs);
    script.expect("only a holder that outlasts the grace loses its lock", lock.signal.aborted === grace < workMs);
    await script.expectNothingLeft("close releases everything", client);
    await work;
    // The process exits, so the final checks do not use its closed locks.
    script.simulation.crash(client);
  }
});

export const sectionScripts: Readonly<Record<string, Scenario>> = { reentry, stripes, stripeQueue, closing };
