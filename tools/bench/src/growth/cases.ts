import { type AcquireOptions, createLocks, type Locks } from "@dlock/core";
import type { ServerName } from "../servers/start-server.js";

/** Runs the work and resolves with its cost in ms. */
export type Measure = (work: () => Promise<unknown>) => Promise<number>;

/** Work in two sizes, whose costs are compared. */
export interface GrowthCase {
  readonly name: string;
  readonly server: ServerName;
  readonly sizes: readonly [smaller: number, larger: number];
  /** By default, the cost is the CPU time of this process. */
  readonly cost?: "elapsed";
  /** `key` is new in each call. */
  readonly run: (url: string, size: number, key: string, measure: Measure) => Promise<number>;
}

const tenfold = [1_000, 10_000] as const;
/** No lease expires and no call times out, however slow the work is. */
const longTimeouts = { ttl: 600_000, backendTimeout: 600_000 };

export const growthCases: readonly GrowthCase[] = [
  { name: "acquire-all", server: "memory", sizes: tenfold, run: acquireAll },
  { name: "waiters-with-owners", server: "memory", sizes: tenfold, run: waitersWithOwners },
  { name: "routes", server: "memory", sizes: tenfold, run: routes },
  { name: "sqlite-permits-at-once", server: "sqlite", sizes: tenfold, run: concurrentPermits },
  { name: "sqlite-permits-in-turn", server: "sqlite", sizes: [100, 1_000], run: sequentialPermits },
  { name: "zookeeper-waiters", server: "zookeeper", sizes: tenfold, run: waitersWithOwners },
  { name: "postgres-readers-per-key", server: "postgres", sizes: [1, 300], cost: "elapsed", run: readers },
  { name: "mariadb-readers-per-key", server: "mariadb", sizes: [1, 300], cost: "elapsed", run: readers },
];

/** Acquires `size` keys in one call. */
function acquireAll(url: string, size: number, key: string, measure: Measure): Promise<number> {
  const keys = Array.from({ length: size }, (_, index) => `${key}-${index}`);
  return withLocks(createLocks(url), (locks) =>
    measure(async () => (await locks.acquireAll(keys, longTimeouts)).release()),
  );
}

/** `size` callers contend for one key, each with a different `owner`. */
function waitersWithOwners(url: string, size: number, key: string, measure: Measure): Promise<number> {
  return withLocks(createLocks(url), (locks) =>
    measure(() =>
      times(size, (index) => locks.withLock(key, { ...longTimeouts, owner: `request:${index}` }, () => {})),
    ),
  );
}

/** Acquires 1,000 locks sequentially, in a configuration with `size` routes. */
function routes(url: string, size: number, key: string, measure: Measure): Promise<number> {
  const patterns = Object.fromEntries(Array.from({ length: size }, (_, index) => [`tenant:${index}:*`, "other"]));
  const config = { backends: { main: url, other: `${url}-other` }, default: "main", routes: patterns };
  return withLocks(createLocks(config), (locks) =>
    measure(async () => {
      for (let index = 0; index < 1_000; index++) await locks.withLock(`tenant:${index}:${key}`, () => {});
    }),
  );
}

/** Acquires all permits of a semaphore concurrently, then releases them concurrently. */
function concurrentPermits(url: string, size: number, key: string, measure: Measure): Promise<number> {
  return withLocks(createLocks(url), (locks) =>
    measure(async () => {
      const held = await times(size, () => locks.acquire(key, { ...longTimeouts, limit: size }));
      await Promise.all(held.map((lock) => lock.release()));
    }),
  );
}

/** Acquires all permits of a semaphore sequentially, then releases them sequentially. */
function sequentialPermits(url: string, size: number, key: string, measure: Measure): Promise<number> {
  return withLocks(createLocks(url), (locks) =>
    measure(async () => {
      const held = [];
      while (held.length < size) held.push(await locks.acquire(key, { ...longTimeouts, limit: size }));
      for (const lock of held) await lock.release();
    }),
  );
}

/** 300 concurrent callers share keys in groups of `size` readers. In groups of one, each lock is exclusive. */
function readers(url: string, size: number, key: string, measure: Measure): Promise<number> {
  const options: AcquireOptions = size === 1 ? {} : { mode: "shared" };
  return withLocks(createLocks(url), async (locks) => {
    await locks.withLock(key, options, () => {});
    return measure(() =>
      times(300, (index) => locks.withLock(`${key}-${Math.floor(index / size)}`, options, () => {})),
    );
  });
}

function times<Value>(count: number, call: (index: number) => Promise<Value>): Promise<Value[]> {
  return Promise.all(Array.from({ length: count }, (_, index) => call(index)));
}

async function withLocks(opening: Promise<Locks>, work: (locks: Locks) => Promise<number>): Promise<number> {
  const locks = await opening;
  try {
    return await work(locks);
  } finally {
    await locks.close();
  }
}
