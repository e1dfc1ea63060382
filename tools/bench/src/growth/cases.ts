import { type AcquireOptions, createLocks, type Locks } from "@dlock/core";
import type { ServerName } from "../servers/start-server.js";

/** Measures some work, and resolves with its cost in ms. */
export type Measure = (work: () => Promise<unknown>) => Promise<number>;

/** Work in two sizes, whose costs are compared. */
export interface GrowthCase {
  readonly name: string;
  readonly server: ServerName;
  readonly sizes: readonly [smaller: number, larger: number];
  /** Default: the processor time of this process. */
  readonly cost?: "elapsed";
  /** `key` is new in each call. */
  readonly run: (url: string, size: number, key: string, measure: Measure) => Promise<number>;
}

const tenfold = [1_000, 10_000] as const;
/** No lease ends and no call gives up, however slow the work is. */
const patient = { ttl: 600_000, backendTimeout: 600_000 };

export const growthCases: readonly GrowthCase[] = [
  { name: "acquire-all", server: "memory", sizes: tenfold, run: acquireAll },
  { name: "waiters-with-owners", server: "memory", sizes: tenfold, run: waitersWithOwners },
  { name: "routes", server: "memory", sizes: tenfold, run: routes },
  { name: "sqlite-permits-at-once", server: "sqlite", sizes: tenfold, run: permitsAtOnce },
  { name: "sqlite-permits-in-turn", server: "sqlite", sizes: [100, 1_000], run: permitsInTurn },
  { name: "zookeeper-waiters", server: "zookeeper", sizes: tenfold, run: waitersWithOwners },
  { name: "postgres-readers-per-key", server: "postgres", sizes: [1, 300], cost: "elapsed", run: readers },
  { name: "mariadb-readers-per-key", server: "mariadb", sizes: [1, 300], cost: "elapsed", run: readers },
];

/** Takes so many keys in one call. */
function acquireAll(url: string, size: number, key: string, measure: Measure): Promise<number> {
  const keys = Array.from({ length: size }, (_, at) => `${key}-${at}`);
  return withLocks(createLocks(url), (locks) => measure(async () => (await locks.acquireAll(keys, patient)).release()));
}

/** So many callers want one key, each with an `owner` of its own. */
function waitersWithOwners(url: string, size: number, key: string, measure: Measure): Promise<number> {
  return withLocks(createLocks(url), (locks) =>
    measure(() => times(size, (at) => locks.withLock(key, { ...patient, owner: `request:${at}` }, () => {}))),
  );
}

/** Takes a thousand locks, one after the other, in a configuration with so many routes. */
function routes(url: string, size: number, key: string, measure: Measure): Promise<number> {
  const patterns = Object.fromEntries(Array.from({ length: size }, (_, at) => [`tenant:${at}:*`, "other"]));
  const config = { backends: { main: url, other: `${url}-other` }, default: "main", routes: patterns };
  return withLocks(createLocks(config), (locks) =>
    measure(async () => {
      for (let at = 0; at < 1_000; at++) await locks.withLock(`tenant:${at}:${key}`, () => {});
    }),
  );
}

/** Takes all permits of a semaphore at once, and then releases them at once. */
function permitsAtOnce(url: string, size: number, key: string, measure: Measure): Promise<number> {
  return withLocks(createLocks(url), (locks) =>
    measure(async () => {
      const held = await times(size, () => locks.acquire(key, { ...patient, limit: size }));
      await Promise.all(held.map((lock) => lock.release()));
    }),
  );
}

/** Takes all permits of a semaphore, one after the other, and then releases them in the same way. */
function permitsInTurn(url: string, size: number, key: string, measure: Measure): Promise<number> {
  return withLocks(createLocks(url), (locks) =>
    measure(async () => {
      const held = [];
      while (held.length < size) held.push(await locks.acquire(key, { ...patient, limit: size }));
      for (const lock of held) await lock.release();
    }),
  );
}

/** 300 callers come at once. Each has a key for itself, or so many read one key. */
function readers(url: string, size: number, key: string, measure: Measure): Promise<number> {
  const options: AcquireOptions = size === 1 ? {} : { mode: "shared" };
  return withLocks(createLocks(url), async (locks) => {
    await locks.withLock(key, options, () => {});
    return measure(() => times(300, (at) => locks.withLock(`${key}-${Math.floor(at / size)}`, options, () => {})));
  });
}

function times<Value>(count: number, call: (at: number) => Promise<Value>): Promise<Value[]> {
  return Promise.all(Array.from({ length: count }, (_, at) => call(at)));
}

async function withLocks(opening: Promise<Locks>, work: (locks: Locks) => Promise<number>): Promise<number> {
  const locks = await opening;
  try {
    return await work(locks);
  } finally {
    await locks.close();
  }
}
