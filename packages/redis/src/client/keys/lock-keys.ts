import { hashSlotOf } from "./hash-slot.js";
import { hashTagOf } from "./hash-tag.js";
import { type Layout, currentLayout } from "./layout.js";

/** The Redis keys of one lock. They are all in the hash slot of `lock`, even if that name contains braces. */
export interface LockKeys {
  readonly slot: number;
  /** The lock itself, a string. Its key is namespace + name, so other libraries can share it. */
  readonly lock: string;
  /** A sorted set of the waiting claims. */
  readonly queue: string;
  /** The counter that holds the last fencing token. All locks in the slot share it. */
  readonly fence: string;
  /** For shared locks and semaphores: a sorted set of the holders, scored by expiry time. */
  readonly holders: string;
  /** For shared locks and semaphores: a hash with each holder's fencing token. */
  readonly fences: string;
  /** Exists while a process that cannot PUBLISH takes locks in this slot. Its value is the server's error. */
  readonly publishFailure: string;
  /** The queue and counter of the neighbouring layout. If there is no neighbour, these repeat `queue` and `fence`. */
  readonly neighbour: { readonly queue: string; readonly fence: string };
}

/** Caches the keys of recently used locks, because nearly all are used again. A full cache is discarded. */
const cache = new Map<Layout, Map<string, LockKeys>>();
const maxCachedLocks = 1_000;

/** Returns the keys of a lock. `lock` is namespace + name. */
export function lockKeysOf(lock: string, layout: Layout = currentLayout): LockKeys {
  const cached = cache.get(layout)?.get(lock);
  if (cached !== undefined) return cached;
  const keys = makeKeys(lock, layout);
  const layoutCache = cache.get(layout);
  if (layoutCache === undefined || layoutCache.size === maxCachedLocks) cache.set(layout, new Map([[lock, keys]]));
  else layoutCache.set(lock, keys);
  return keys;
}

function makeKeys(lock: string, layout: Layout): LockKeys {
  const slot = hashSlotOf(lock);
  const tag = hashTagOf(slot);
  const queueAndCounterIn = ({ nameOf, counterOf }: Layout) => ({
    queue: nameOf(tag, "queue", lock),
    fence: counterOf?.(lock) ?? nameOf(tag, "fence"),
  });
  return {
    slot,
    lock,
    ...queueAndCounterIn(layout),
    holders: layout.nameOf(tag, "holders", lock),
    fences: layout.nameOf(tag, "fences", lock),
    publishFailure: (layout.neighbour === undefined ? layout : currentLayout).nameOf(tag, "silence"),
    neighbour: queueAndCounterIn(layout.neighbour ?? layout),
  };
}

/**
 * Returns the KEYS that most scripts take: 1 lock, 2 queue, 3 fence, 4 holders, 5 fences, 6 the neighbouring layout's
 * queue, and 7 its fence.
 */
export function allKeys({ lock, queue, fence, holders, fences, neighbour }: LockKeys): readonly string[] {
  return [lock, queue, fence, holders, fences, neighbour.queue, neighbour.fence];
}
