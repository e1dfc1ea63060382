import { checkRequest } from "../contract/claim-request.js";
import type { Guarantees } from "../contract/guarantees.js";
import { fitsPattern } from "../contract/key-pattern.js";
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
  /** Returns ms since 1970: the clock of leases and tokens. Default: one that never jumps. */
  readonly now?: (() => number) | undefined;
  /** A store that several providers share. Its own clock counts then, not `now`. */
  readonly store?: MemoryStore | undefined;
}

/** The ms since 1970 at which the monotonic clock began. Fake timers replace it together with the clock, or leave it out. */
const timeOrigin = (): number | undefined =>
  typeof performance.timeOrigin === "number" ? performance.timeOrigin : undefined;
const originAtLoad = timeOrigin() ?? Date.now() - performance.now();

/** Makes a store for several providers, which then compete as clients of one server do. */
export function memoryStore(options: Pick<MemoryOptions, "now"> = {}): MemoryStore {
  return new MemoryStore(options.now ?? (() => (timeOrigin() ?? originAtLoad) + monotonicNow()));
}

/**
 * Makes a provider of locks within this process: first come first served, with leases and fencing tokens, and without
 * any server.
 */
export function memoryProvider(options: MemoryOptions = {}): LockProvider {
  const store = options.store ?? memoryStore(options);
  return {
    guarantees,
    claim(request) {
      checkRequest(guarantees, request);
      return new MemoryClaim(store, request);
    },
    inspect: async (key) => store.inspect(checkKey(key)),
    async *list(pattern) {
      for (const key of store.keys) {
        const status = store.inspect(key);
        if (fitsPattern(pattern, key) && status.holders.length + status.waiters.length > 0) yield status;
      }
    },
    forceRelease: async (key) => store.forceRelease(checkKey(key)),
    revoke: async (key, fencingToken) => store.revoke(checkKey(key), fencingToken),
    evict: async (key, fencingToken) => store.evict(checkKey(key), fencingToken),
  };
}
