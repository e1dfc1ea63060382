import { hashSlotOf } from "./hash-slot.js";
import { hashTagOf } from "./hash-tag.js";
import { KeyList } from "./key-list.js";
import { type Layout, currentLayout } from "./layout.js";

/** The Redis keys of one lock. They are all in the hash slot of `lock`, even if that name contains braces. */
export interface LockKeys {
  readonly slot: number;
  /** The lock itself, a string. Its key is namespace + name, so other libraries can share it. */
  readonly lock: string;
  /** A sorted set of the waiting claims. */
  readonly queue: string;
  /** The counter that holds the last fencing token. All locks in the slot share it. */
  readonly counter: string;
  /** For shared locks and semaphores: a sorted set of the holders, scored by expiry time. */
  readonly holders: string;
  /** For shared locks and semaphores: a hash with each holder's fencing token. */
  readonly tokens: string;
  /** Exists while a process that cannot PUBLISH takes locks in this slot. Its value is the server's error. */
  readonly publishFailure: string;
  /** The queue and counter of the neighbouring layout. If there is no neighbour, these repeat `queue` and `counter`. */
  readonly neighbour: { readonly queue: string; readonly counter: string };
  /**
   * The KEYS that most scripts take: 1 lock, 2 queue, 3 counter, 4 holders, 5 tokens, 6 the neighbouring layout's
   * queue, and 7 its counter.
   */
  readonly allKeys: KeyList;
  /** The KEYS of an attempt to acquire the lock: `allKeys`, followed by `publishFailure`. */
  readonly attemptKeys: KeyList;
}

/** Caches the keys of recently used locks, because nearly all are used again. A full cache is discarded. */
const cache = new Map<Layout, Map<string, LockKeys>>();
/** In a larger cache, names that are used only once live long enough for V8 to move them to the old generation. */
const maxCachedLocks = 200;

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
    counter: counterOf?.(lock) ?? nameOf(tag, "fence"),
  });
  const { queue, counter } = queueAndCounterIn(layout);
  const holders = layout.nameOf(tag, "holders", lock);
  const tokens = layout.nameOf(tag, "fences", lock);
  const publishFailure = (layout.neighbour === undefined ? layout : currentLayout).nameOf(tag, "silence");
  const neighbour = queueAndCounterIn(layout.neighbour ?? layout);
  const allKeys = new KeyList([lock, queue, counter, holders, tokens, neighbour.queue, neighbour.counter]);
  const attemptKeys = new KeyList([publishFailure], allKeys);
  return { slot, lock, queue, counter, holders, tokens, publishFailure, neighbour, allKeys, attemptKeys };
}
