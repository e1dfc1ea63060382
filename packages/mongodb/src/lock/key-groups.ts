import { maxLinearIds } from "./claim-ids.js";

const maxKeysPerWrite = 250;

/** Divides the renewals or releases of several keys into writes. Those of one key always stay together. */
export function groupForWrites<Item>(itemsByKey: ReadonlyMap<string, readonly Item[]>): Map<string, readonly Item[]>[] {
  const writes: Map<string, readonly Item[]>[] = [];
  let shared: Map<string, readonly Item[]> | undefined;
  for (const [key, items] of itemsByKey) {
    // Only a write to a single key can search many ids quickly.
    if (items.length > maxLinearIds) {
      writes.push(new Map([[key, items]]));
      continue;
    }
    if (shared === undefined || shared.size === maxKeysPerWrite) {
      shared = new Map();
      writes.push(shared);
    }
    shared.set(key, items);
  }
  return writes;
}

/** Reduces the items of a write to their claims' ids. */
export function idsOf(write: ReadonlyMap<string, readonly { readonly id: string }[]>): Map<string, readonly string[]> {
  return new Map([...write].map(([key, items]) => [key, items.map(({ id }) => id)]));
}
