import { wantedSignal } from "@dlock/core/recipes";
import type { Operation } from "../backends/link.js";
import { sleep } from "../time/globals.js";
import { allBackends } from "../world/backend.js";
import type { Scenario } from "../world/scenario.js";
import { backendTimeout, latencyMs, maxBackoffMs, refused, repliesLost, scripted, silent } from "../world/script.js";

const key = "key";
/** If the holder has a bare majority of a quorum, a waiter repeats its vote for this long before it queues. */
const splitVotesMs = 700;

/** The waiters are in the holder's process or in others, and the first of them gives up. */
const wakeUps = scripted(["lease", "lease", ...allBackends], async (script, holder, second, third) => {
  const { random, wakeUpMs } = script;
  for (const waiter of [holder, second]) {
    const lock = await script.acquire(holder, key);
    const impatient = script.acquire(random.pick([waiter, third]), key, { waitTimeout: 300 });
    const timedOut = script.expectError("a wait ends at its waitTimeout", impatient, "LOCK_TIMEOUT", 300);
    await sleep(100);
    const waiting = script.acquire(waiter, key);
    await timedOut;
    await sleep(random.next() * 2_500);
    await script.release(holder, lock);
    await script.release(waiter, await script.expectAfter("a released lock reaches a waiter", waiting, 0, wakeUpMs));
  }

  const writer = await script.acquire(holder, key);
  const readers = [second, second, third].map(async (client) => ({
    client,
    lock: await script.acquire(client, key, { mode: "shared" }),
  }));
  await sleep(random.next() * 500);
  if (script.backend.servers.length === 1 && random.chance(0.5)) await script.call(holder, () => writer.downgrade());
  else await script.release(holder, writer);
  const admitted = await script.expectAfter("all readers enter together", Promise.all(readers), 0, 2 * wakeUpMs);
  for (const { client, lock } of [...admitted, { client: holder, lock: writer }]) await script.release(client, lock);
});

/** With queues, also that of a quorum, waiters follow each other in order and without waiting for a poll. */
const queueOrder = scripted(
  ["quorum", "quorum", "lease", "session"],
  async (script, first, second, third) => {
    const { random } = script;
    let holder = first;
    let lock = await script.acquire(holder, key);
    const queue = [{ client: second, waiting: script.acquire(second, key) }];
    let idle = third;
    let slowTurns = 0;
    await sleep(splitVotesMs);
    for (const [turn, { client, waiting }] of queue.entries()) {
      if (turn < 4) queue.push({ client: idle, waiting: script.acquire(idle, key) });
      await sleep(splitVotesMs + random.next() * 200);
      await script.release(holder, lock);
      const releasedAt = script.now;
      lock = await script.expectAfter("the first in the queue gets a released lock", waiting, 0, script.wakeUpMs);
      if (script.now - releasedAt > latencyMs) slowTurns += 1;
      [idle, holder] = [holder, client];
    }
    // A waiter has to poll if the member with the queue is not part of the holder's majority.
    script.expect("most waiters are woken without a poll", slowTurns < queue.length / 2);
    await script.release(holder, lock);
  },
  { hasQueue: true },
);

/** The waiter whose turn it is in a quorum's queue crashes, or a member fails, which may be the one with the queue. */
const stuckQueue = scripted(
  ["quorum"],
  async (script, holder, first, second) => {
    const { simulation, random, backend } = script;
    const lock = await script.acquire(holder, key);
    void script.acquire(first, key);
    await sleep(100);
    const waiting = script.acquire(second, key);
    await sleep(random.between(100, 500));
    simulation.crash(first);
    // A vote that is still on its way would win the released lock, and rightly keep it for a whole ttl.
    await sleep(latencyMs);
    if (random.chance(0.5)) {
      const [failed, fault] = [random.pick(backend.servers.slice(0, 2)), random.pick([refused, silent])];
      simulation.linkFaults.add(({ server }) => (server === failed ? fault : undefined));
    }
    await script.release(holder, lock);
    // The turn and the queue entry have to expire, and each vote may wait for the failed member.
    const next = await script.expectAfter("the turn of a crashed waiter expires", waiting, 0, 3_000);
    simulation.linkFaults.clear();
    await script.release(second, next);
  },
  { hasQueue: true },
);

const handoffLimit = scripted(
  ["lease", "session"],
  async (script, busy, other) => {
    const options = { handoff: { local: 1 + script.random.below(3) } };
    let served = 0;
    const work = async (): Promise<void> => {
      served += 1;
      await sleep(100);
    };
    const first = script.call(busy, (locks) => locks.withLock(key, options, work));
    await sleep(latencyMs);
    const waiting = script.acquire(other, key);
    await sleep(latencyMs);
    const later = Array.from({ length: 5 }, () => script.call(busy, (locks) => locks.withLock(key, options, work)));
    const lock = await waiting;
    script.expect("a process passes its lock on as often as handoff allows", served === 1 + options.handoff.local);
    await script.release(other, lock);
    await Promise.all([first, ...later]);
  },
  { hasQueue: true },
);

/** The ttl is too long to clean up after these calls. */
const failedCalls = scripted(["lease", "lease", "session"], async (script, client, holder) => {
  const { random } = script;
  const ttl = 60_000;
  const lock = await script.acquire(holder, key);
  const [cancel, reason] = [new AbortController(), new Error("cancelled")];
  const cancelled = script.acquire(client, random.pick([key, "free"]), { ttl, signal: cancel.signal });
  void script.call(client, () => cancel.abort(reason));
  await script.expectError("a signal ends the wait immediately", cancelled, reason, 0);
  await script.expectNothingLeft("a cancelled call leaves nothing", client);
  const tried = script.call(client, (locks) => locks.tryAcquire(key));
  script.expect("a try is refused", (await script.expectAfter("a try does not wait", tried, 0)) === undefined);
  await script.release(holder, lock);

  for (const fault of [refused, silent, repliesLost]) {
    const outage = script.disturb(client, backendTimeout + 1_000, fault, "acquire");
    const fail = async (afterMs: number): Promise<void> => {
      await sleep(afterMs);
      const waitTimeout = random.pick([1_000, Infinity, fault === refused ? Infinity : 0]);
      const dueMs = waitTimeout === 1_000 ? waitTimeout : backendTimeout;
      await script.expectError(
        "an outage ends a call on time",
        script.acquire(client, key, { ttl, waitTimeout }),
        "LOCK_BACKEND",
        dueMs,
      );
    };
    await Promise.all([outage, fail(0), fail(random.next() * 500)]);
    await script.expectNothingLeft("a failed call leaves nothing", client, backendTimeout);
  }
});

const retries = scripted(["lease", "lease", "quorum", "migration"], async (script, client) => {
  const { random } = script;
  const waiting = script.acquire(client, key, { ttl: 60_000, backendTimeout: 8_000 });
  await script.disturb(client, random.between(100, 6_000), refused);
  // A quorum first repeats the releases of its failed votes.
  const retryMs = script.backend.kind === "quorum" ? 2 * maxBackoffMs : maxBackoffMs;
  const lock = await script.expectAfter("a call succeeds soon after an outage", waiting, 0, retryMs);
  await sleep(100);
  const released = script.release(client, lock);
  await script.disturb(client, random.between(100, 12_000), refused);
  await script.expectHeldFor("a release arrives soon after an outage", key, 0, maxBackoffMs);
  await released;

  const outage = script.disturb(client, 2_000, silent, "release");
  const section = script.call(client, (locks) => locks.withLock(key, () => {}));
  await script.expectAfter("withLock waits at most a second for its release", section, 0, 1_000);
  await outage;
});

const wanted = scripted(
  ["lease", "session"],
  async (script, holder, other) => {
    const { random } = script;
    for (const options of [{}, { mode: "shared" }, { limit: 2 }] as const) {
      const interval = random.pick([200, 500, 1_500]);
      const limit = "limit" in options ? options.limit : 1;
      const lock = await script.acquire(holder, key, options);
      const signal = await script.call(holder, () => wantedSignal(lock, { interval }));
      const beside = await script.call(other, (locks) => locks.tryAcquire(key, options));
      await script.disturb(holder, 1.5 * interval, refused, "admin");
      await sleep(random.between(1, 2) * interval);
      script.expect("a lock without waiters is not wanted", !signal.aborted);
      const waiter = random.pick([holder, other, other]);
      const waiting = script.acquire(waiter, key, { limit });
      await script.expectAfter("a holder learns of a waiter within the interval", script.aborted(signal), 0, interval);
      script.expect("a wanted lock stays held", await script.release(holder, lock));
      if (beside !== undefined) await script.release(other, beside);
      await script.release(waiter, await waiting);
    }
  },
  { hasQueue: true },
);

/** There are more locks than core polls at a time. */
const manyWanted = scripted(
  ["lease"],
  async (script, holder, waiter) => {
    const keys = Array.from({ length: 18 }, (_, index) => `key${index}`);
    const set = await script.call(holder, (locks) => locks.acquireAll(keys));
    const watched = await script.call(holder, () => set.locks.map((lock) => ({ lock, signal: wantedSignal(lock) })));
    await sleep(script.random.between(600, 1_000));
    const { lock, signal } = script.random.pick(watched.slice(-3));
    const waiting = script.acquire(waiter, lock.key);
    await script.expectAfter("each of many locks is polled in time", script.aborted(signal), 0, 500);
    await script.release(holder, set);
    await script.release(waiter, await waiting);
  },
  { hasQueue: true },
);

/** A request takes effect, but its connection breaks before the reply. */
const brokenConnections = scripted(
  ["lease"],
  async (script, client) => {
    const resetNext = (operation: Operation): void => {
      const { linkFaults } = script.simulation;
      linkFaults.add((_link, sent) => {
        if (sent !== operation) return undefined;
        linkFaults.clear();
        return { isReset: true };
      });
    };
    resetNext("acquire");
    const tried = script.acquire(client, key, { waitTimeout: 0 });
    await script.release(client, await script.expectAfter("a try is repeated on another connection", tried, 0));

    await sleep(backendTimeout);
    const lock = await script.acquire(client, key);
    const waiting = script.acquire(client, key);
    await sleep(script.random.between(100, 1_000));
    resetNext("release");
    script.expect("a failed hand-over still releases", await script.release(client, lock));
    await script.release(
      client,
      await script.expectAfter("the waiter gets the lock after a failed hand-off", waiting, 0, latencyMs),
    );
  },
  { hasQueue: true },
);

export const waitingScripts: Readonly<Record<string, Scenario>> = {
  wakeUps,
  queueOrder,
  stuckQueue,
  handoffLimit,
  failedCalls,
  retries,
  wanted,
  manyWanted,
  brokenConnections,
};
