// Expressions that pick the entries of given claims out of a queue.
import type { Document } from "mongodb";

/** The ids of claims, or an expression that evaluates to them. */
export type ClaimIds = readonly string[] | Document;

/** The server searches a list one by one, which is fast enough up to this length. */
export const maxLinearIds = 16;

/** For a write to several documents: selects the ids that belong to each document's key. */
export function selectIds(idsByKey: ReadonlyMap<string, readonly string[]>): ClaimIds {
  if (idsByKey.size === 1) return [...idsByKey.values()].flat();
  // A document without `key` selects the last list, but has no entries.
  const index = { $indexOfArray: [{ $literal: [...idsByKey.keys()] }, "$key"] };
  return { $arrayElemAt: [{ $literal: [...idsByKey.values()] }, index] };
}

export function idList(ids: ClaimIds): Document {
  return Array.isArray(ids) ? { $literal: ids } : ids;
}

/** True if the entry `$$this` belongs to one of the claims. */
export function isEntryOf(ids: ClaimIds): Document {
  if (!Array.isArray(ids) || ids.length <= maxLinearIds) return { $in: ["$$this.id", idList(ids)] };
  // The server orders strings by their bytes in UTF-8.
  const sorted = ids.map((id: string) => Buffer.from(id)).toSorted((a, b) => a.compare(b));
  return binarySearch(sorted.map(String));
}

/** Without this, renewing all holders of a key would take time that grows with the square of their number. */
function binarySearch(sortedIds: readonly string[]): Document {
  if (sortedIds.length <= maxLinearIds) return isEntryOf(sortedIds);
  const middle = Math.floor(sortedIds.length / 2);
  const isInFirstHalf = { $lt: ["$$this.id", { $literal: sortedIds[middle] }] };
  return { $cond: [isInFirstHalf, binarySearch(sortedIds.slice(0, middle)), binarySearch(sortedIds.slice(middle))] };
}
