import { Batch, defaultBackendTimeout, monotonicNow } from "@dlock/core/adapter";
import { renew } from "./changes.js";
import { groupForWrites, idsOf } from "./key-groups.js";
import type { LockStore } from "./lock-store.js";

type RenewalOutcome = "renewed" | "revoked" | "gone";

interface Renewal {
  readonly key: string;
  readonly id: string;
  readonly ttlMs: number;
  readonly deadline: number;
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
  renew(key: string, id: string, ttlMs: number): Promise<RenewalOutcome> {
    const deadline = monotonicNow() + defaultBackendTimeout;
    return new Promise((resolve) => this.#batch.add({ key, id, ttlMs, deadline, resolve }));
  }

  #send(renewals: readonly Renewal[]): void {
    for (const [ttlMs, sameTtl] of groupBy(renewals, (renewal) => renewal.ttlMs)) {
      const [{ deadline }] = sameTtl;
      for (const write of groupForWrites(groupBy(sameTtl, ({ key }) => key))) this.#renewKeys(write, ttlMs, deadline);
    }
  }

  #renewKeys(write: ReadonlyMap<string, readonly Renewal[]>, ttlMs: number, deadline: number): void {
    const areRenewed = write.size === 1 ? Promise.resolve(false) : this.#store.renewAll(idsOf(write), ttlMs, deadline);
    for (const [key, renewals] of write) {
      const ids = renewals.map(({ id }) => id);
      // The reply for several keys is only a count. If that falls short, a write per key finds the ended holds.
      const outcomes = areRenewed.then((renewed) => (renewed ? undefined : this.#renewKey(key, ids, ttlMs, deadline)));
      for (const { id, resolve } of renewals) {
        resolve(outcomes.then((byId) => (byId === undefined ? "renewed" : (byId.get(id) ?? "gone"))));
      }
    }
  }

  async #renewKey(
    key: string,
    ids: readonly string[],
    ttlMs: number,
    deadline: number,
  ): Promise<Map<string, RenewalOutcome>> {
    const holds = await this.#store.update(key, renew(ids, ttlMs), ids, { deadline, isRenewal: true });
    return new Map(holds.map(({ id, revoked }) => [id, revoked ? "revoked" : "renewed"]));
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
