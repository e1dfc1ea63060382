import { checkRequest } from "../contract/claim-request.js";
import type { Guarantees } from "../contract/guarantees.js";
import { inMemoryProviders } from "../contract/in-memory.js";
import { matchesPattern } from "../contract/key-pattern.js";
import type { LockProvider } from "../contract/provider.js";
import { checkKey } from "../contract/text.js";
import { monotonicNow } from "../time/clock.js";
import { MemoryClaim } from "./memory-claim.js";
import { MemoryStore } from "./memory-store.js";

const guarantees: Guarantees = {
  exclusion: "process",
  failover: "none",
  fencing: "unless-data-and-clock-lost",
  alive: "lease",
  order: "fifo",
  waiting: "push",
  modes: ["exclusive", "shared", "semaphore"],
};

/** The options of `memoryProvider`. */
export interface MemoryOptions {
  /** The clock for leases and fencing tokens, which returns Unix time in milliseconds. Default: a monotonic clock. */
  readonly now?: (() => number) | undefined;
  /** A store from `memoryStore` to share with other providers. The store has its own clock, so `now` is ignored. */
  readonly store?: MemoryStore | undefined;
}

/**
 * The Unix time at which the monotonic clock started. It is read on every call, because fake timers either replace it
 * along with the clock or omit it.
 */
const timeOrigin = (): number | undefined =>
  typeof performance.timeOrigin === "number" ? performance.timeOrigin : undefined;
const originAtLoad = timeOrigin() ?? Date.now() - performance.now();

/**
 * Creates a store that several providers can share. They then contend for locks like clients of the same server.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 * import { memoryProvider, memoryStore } from "@dlock/core/memory";
 *
 * const store = memoryStore();
 * const first = await createLocks(memoryProvider({ store }));
 * const second = await createLocks(memoryProvider({ store }));
 * ```
 */
export function memoryStore(options: Pick<MemoryOptions, "now"> = {}): MemoryStore {
  return new MemoryStore(options.now ?? (() => (timeOrigin() ?? originAtLoad) + monotonicNow()));
}

/**
 * Creates an in-memory provider with FIFO order, leases and fencing tokens. It needs no server, and does not exclude
 * other processes.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 * import { memoryProvider } from "@dlock/core/memory";
 *
 * const locks = await createLocks(memoryProvider());
 * ```
 */
export function memoryProvider(options: MemoryOptions = {}): LockProvider {
  const store = options.store ?? memoryStore(options);
  const provider: LockProvider = {
    // `Notices` tells providers apart by this object.
    guarantees: { ...guarantees },
    claim(request) {
      checkRequest(guarantees, request);
      return new MemoryClaim(store, request);
    },
    inspect: async (key) => store.inspect(checkKey(key)),
    async *list(pattern) {
      for (const key of store.keys) {
        const status = store.inspect(key);
        if (matchesPattern(pattern, key) && status.holders.length + status.waiters.length > 0) yield status;
      }
    },
    forceRelease: async (key) => store.forceRelease(checkKey(key)),
    revoke: async (key, fencingToken) => store.revoke(checkKey(key), fencingToken),
    evict: async (key, fencingToken) => store.evict(checkKey(key), fencingToken),
  };
  inMemoryProviders.add(provider);
  return provider;
}
