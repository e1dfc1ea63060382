// What applications do with dlock: one operation for each recipe of the manual, and for each way in which a hold or a
// wait ends. The ageing tests and the soak test repeat them, at the default options, and look for what they leave behind.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type AcquireOptions, type Feature, isLockError, type Lock, type Locks, type Signal } from "@dlock/core";
import * as recipes from "@dlock/core/recipes";
import { type BackendEntry, openLocks } from "../workers/backend-entry.js";

/** `rival` stands for another process. No other caller uses the key meanwhile. */
export interface OperationContext {
  readonly locks: Locks;
  readonly rival: Locks;
  readonly key: string;
  readonly handoff?: AcquireOptions["handoff"];
}

export interface Operation {
  readonly name: string;
  readonly uses?: Feature;
  /** The options of a hold that can keep the key busy without blocking the operation. */
  readonly sharesWith?: AcquireOptions;
  readonly run: (context: OperationContext) => Promise<unknown>;
}

const briefMs = 20;
const reader = { mode: "shared" } as const;
const semaphore = { limit: 5 };
const minute = { ttl: 60_000 };
const task = (): void => {};
/** One signal for the whole process, as in a typical application. A leaked listener shows up in the heap. */
const { signal } = new AbortController();

const recipeOperations: readonly Operation[] = [
  { name: "a sale, payment or migration", run: ({ locks, key }) => locks.withLock(key, { signal }, task) },
  { name: "a webhook", run: ({ locks, key }) => locks.tryWithLock(key, task) },
  {
    name: "a refresh by several callers",
    run: ({ locks, rival, key, handoff }) =>
      Promise.all([locks, rival, locks].map((each) => each.withLock(key, { handoff }, task))),
  },
  {
    name: "a stream",
    run: async ({ locks, key }) => (await recipes.streamWithLock(locks, key, () => new Response("reply"))).text(),
  },
  {
    name: "an interrupted holder",
    uses: "wantedSignal",
    async run({ locks, rival, key }) {
      const lock = await locks.acquire(key);
      const waiting = rival.withLock(key, task);
      const wanted = recipes.wantedSignal(lock, { interval: briefMs });
      await Promise.race([untilAborted(wanted), waiting.catch(task)]);
      await lock.release();
      await waiting;
    },
  },
  {
    name: "a cron job",
    run: ({ locks, key }) =>
      recipes.once(locks, key, { every: 60_000, atLeast: briefMs }, task).then(() => sleep(briefMs)),
  },
  {
    name: "a leader",
    async run({ locks, key }) {
      const terms = recipes.leader(locks, key).terms();
      await terms.next();
      await terms.return?.();
    },
  },
  {
    name: "a ticket",
    uses: "tickets",
    async run({ locks, rival, key }) {
      const ticket = await locks.withLock(key, (lock) => recipes.createTicket(lock, minute));
      await recipes.withTicket(rival, ticket, { retryTtl: minute.ttl }, task);
    },
  },
  {
    name: "a lock under an id",
    uses: "tickets",
    async run({ locks, rival, key }) {
      const id = randomUUID();
      await recipes.acquireById(locks, key, id, minute);
      await recipes.releaseById(rival, key, id);
    },
  },
  {
    name: "a concurrency limit",
    uses: "semaphores",
    sharesWith: semaphore,
    run: ({ locks, key }) => recipes.withPermits(locks, key, { ...semaphore, permits: 2 }, task),
  },
  {
    name: "a rate limit",
    uses: "cooldowns",
    sharesWith: semaphore,
    run: async ({ locks, key }) => (await locks.acquire(key, { ...semaphore, alive: "lease" })).expireIn(5 * briefMs),
  },
  { name: "a reader", uses: "readers", sharesWith: reader, run: ({ locks, key }) => locks.withLock(key, reader, task) },
  { name: "a reload", uses: "downgrade", run: ({ locks, key }) => locks.withLock(key, (lock) => lock.downgrade()) },
  { name: "several keys", run: ({ locks, key }) => recipes.withLocks(locks, [key, `${key}:other`], task) },
  { name: "a stripe", run: ({ locks, key }) => recipes.striped(locks, key, 2).withAnyStripe(task) },
];

const endings: readonly Operation[] = [
  {
    name: "a failed task",
    run: ({ locks, key }) => ignoreEnd(locks.withLock(key, () => AbortSignal.abort().throwIfAborted())),
  },
  {
    name: "a cooldown",
    uses: "cooldowns",
    run: ({ locks, key }) => locks.withLock(key, (lock) => lock.expireIn(briefMs)),
  },
  {
    name: "an expired reader",
    uses: "cooldowns",
    sharesWith: reader,
    run: async ({ locks, key }) => (await locks.tryAcquire(key, reader))?.expireIn(5 * briefMs),
  },
  {
    name: "a hold that is not renewed",
    async run({ locks, key }) {
      const outlast = (lock: Lock) => lock.extend(briefMs).then(() => untilAborted(lock.signal));
      await ignoreEnd(locks.withLock(key, { autoRenew: false }, outlast));
    },
  },
  {
    name: "a forced release",
    async run({ locks, rival, key }) {
      const evict = (lock: Lock) => rival.forceRelease(key, { fencingToken: lock.fencingToken, grace: 0 });
      await ignoreEnd(locks.withLock(key, evict));
    },
  },
  { name: "a refused try", run: behindRival(() => ({ waitTimeout: 0 })) },
  { name: "a wait that times out", run: behindRival(() => ({ waitTimeout: briefMs })) },
  { name: "an aborted wait", run: behindRival(() => ({ signal: AbortSignal.timeout(briefMs) })) },
];

export const operations: readonly Operation[] = [...recipeOperations, ...endings];

/** Resolves with false if the backend lacks a feature that the operation needs. */
export async function supports(entry: BackendEntry, { uses, sharesWith }: Operation): Promise<boolean> {
  const sharing = sharesWith && (sharesWith.mode === "shared" ? "readers" : "semaphores");
  try {
    const opened = await openLocks(entry, { uses: ([uses, sharing] as const).filter((each) => each !== undefined) });
    await opened.close();
    return true;
  } catch (error) {
    if (isLockError(error, "LOCK_CONFIG") && error.field === "uses") return false;
    throw error;
  }
}

function behindRival(options: () => AcquireOptions): Operation["run"] {
  return ({ locks, rival, key }) => rival.withLock(key, () => ignoreEnd(locks.withLock(key, options(), task)));
}

/** A brief wait that ends before the first reply fails with a retryable `LOCK_BACKEND` instead of `LOCK_TIMEOUT`. */
async function ignoreEnd(call: Promise<unknown>): Promise<void> {
  await call.catch((error: unknown) => {
    const isTimeout = isLockError(error, "LOCK_TIMEOUT") || (isLockError(error, "LOCK_BACKEND") && error.retryable);
    if (!isTimeout && !isLockError(error, "LOCK_LOST") && !(error instanceof DOMException)) throw error;
  });
}

async function untilAborted(source: Signal): Promise<void> {
  if (!source.aborted) await new Promise<void>((resolve) => source.addEventListener("abort", () => resolve()));
}
