import { Batch } from "@dlock/core/adapter";
import type { RenewalTerms } from "./changes.js";
import { groupForWrites, idsOf } from "./key-groups.js";
import type { LockStore, RenewalOutcome } from "./lock-store.js";

interface Renewal {
  readonly key: string;
  readonly id: string;
  readonly terms: RenewalTerms<number>;
  readonly resolve: (outcome: Promise<RenewalOutcome>) => void;
}

/** Sends the renewals that are due together as one write. Batches overlap: none waits for the reply to another. */
export class Renewals {
  readonly #store: LockStore;
  readonly #batch = new Batch<Renewal>((renewals) => this.#send(renewals), Infinity);

  constructor(store: LockStore) {
    this.#store = store;
  }

  /** Restarts a lease. Rejects if the outcome is unknown. */
  renew(key: string, id: string, terms: RenewalTerms<number>): Promise<RenewalOutcome> {
    return new Promise((resolve) => this.#batch.add({ key, id, terms, resolve }));
  }

  #send(renewals: readonly Renewal[]): void {
    for (const alike of groupBy(renewals, ({ terms }) => `${terms.ttlMs} ${terms.mayShorten}`).values()) {
      // The first renewal has the earliest deadline.
      const heldUntil = alike.reduce((earliest, { terms }) => Math.min(earliest, terms.heldUntil), Infinity);
      const terms = { ...alike[0].terms, heldUntil };
      for (const write of groupForWrites(groupBy(alike, ({ key }) => key))) this.#renewKeys(write, terms);
    }
  }

  #renewKeys(write: ReadonlyMap<string, readonly Renewal[]>, terms: RenewalTerms<number>): void {
    const areRenewed = write.size === 1 ? Promise.resolve(false) : this.#store.renewAll(idsOf(write), terms);
    for (const [key, renewals] of write) {
      const ids = renewals.map(({ id }) => id);
      // The reply for several keys is only a count. If that falls short, a write per key finds the ended holds.
      const outcomes = areRenewed.then((renewed) => (renewed ? undefined : this.#store.renew(key, ids, terms)));
      for (const { id, resolve } of renewals) {
        resolve(outcomes.then((byId) => (byId === undefined ? "renewed" : (byId.get(id) ?? "gone"))));
      }
    }
  }
}

/** Node 20 has no `Map.groupBy`. */
function groupBy<Key, Item>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, [Item, ...Item[]]> {
  const groups = new Map<Key, [Item, ...Item[]]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}
