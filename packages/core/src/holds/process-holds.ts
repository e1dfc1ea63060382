import type { HolderStatus, LockStatus } from "../contract/lock-status.js";
import type { Hold } from "./hold.js";

const place = Symbol.for("@dlock/core/holds/1");
const shared = globalThis as { [place]?: Set<WeakRef<HoldSource>> };

/** Something that knows the holds of one `Locks`. */
interface HoldSource {
  of(key: string): readonly Hold[];
  all(): readonly Hold[];
}

/**
 * Those of all `Locks` of this process: a section may wait in vain for a lock that it holds by other `Locks`. They may belong to another copy of this
 * module, as a bundler makes them.
 */
const sources = (shared[place] ??= new Set());

/** Adds the holds of one `Locks`, for as long as anybody uses these. */
export function addHoldsOfProcess(source: HoldSource): void {
  for (const old of sources) if (old.deref() === undefined) sources.delete(old);
  sources.add(new WeakRef(source));
}

/**
 * True if this process has a hold of the key, or one with the token of the holder: other `Locks` may have another name for the same lock, and the members of
 * a quorum other tokens.
 */
export function isOfProcess(key: string, { fencingToken }: HolderStatus): boolean {
  const isIt = (hold: Hold): boolean => hold.key === key || hold.fencingToken === fencingToken;
  return [...sources].some((source) => source.deref()?.all().some(isIt));
}

/** Returns those holders in the status that are holds of this process. */
export function holdsOfProcess({ key, holders }: LockStatus): readonly Hold[] {
  const isShown = (hold: Hold): boolean =>
    holders.some(({ owner, fencingToken }) => owner === hold.owner && fencingToken === hold.fencingToken);
  return [...sources].flatMap((source) => source.deref()?.of(key) ?? []).filter(isShown);
}
