import { Batch, defaultBackendTimeout, monotonicNow } from "@dlock/core/adapter";
import { renew } from "./changes.js";
import { holdOf } from "./lock-document.js";
import type { LockStore } from "./lock-store.js";

type RenewalOutcome = "renewed" | "revoked" | "gone";

interface Renewal {
  readonly key: string;
  readonly id: string;
  readonly ttlMs: number;
  readonly resolve: (outcome: Promise<RenewalOutcome>) => void;
}

const maxBatchSize = 250;

/** Sends the renewals that are due together as one write. Batches overlap: none waits for the reply to another. */
export class Renewals {
  readonly #store: LockStore;
  readonly #batch = new Batch<Renewal>((renewals) => this.#send(renewals), maxBatchSize);

  constructor(store: LockStore) {
    this.#store = store;
  }

  /** Restarts a lease. Rejects if the outcome is unknown. */
  renew(key: string, id: string, ttlMs: number): Promise<RenewalOutcome> {
    return new Promise((resolve) => this.#batch.add({ key, id, ttlMs, resolve }));
  }

  #send(renewals: readonly Renewal[]): void {
    const deadline = monotonicNow() + defaultBackendTimeout;
    for (const group of groupForWrites(renewals)) {
      const { ttlMs } = group[0];
      const areRenewed = group.length === 1 ? Promise.resolve(false) : this.#store.renewAll(group, ttlMs, deadline);
      // The reply to a batch is only a count. If that falls short, separate renewals find out which hold has ended.
      for (const renewal of group) {
        renewal.resolve(areRenewed.then((renewed) => (renewed ? "renewed" : this.#renewOne(renewal, deadline))));
      }
    }
  }

  async #renewOne({ key, id, ttlMs }: Renewal, deadline: number): Promise<RenewalOutcome> {
    const hold = holdOf(await this.#store.update(key, renew(id, ttlMs), { deadline }), id);
    if (hold === undefined) return "gone";
    return hold.revoked ? "revoked" : "renewed";
  }
}

/** A write has one ttl, and each key once at most, because the server counts documents and not holds. */
function groupForWrites(renewals: readonly Renewal[]): readonly (readonly [Renewal, ...Renewal[]])[] {
  const groups: [Renewal, ...Renewal[]][] = [];
  for (const renewal of renewals) {
    const fits = ({ key, ttlMs }: Renewal): boolean => ttlMs === renewal.ttlMs && key !== renewal.key;
    const group = groups.find((members) => members.every(fits));
    if (group === undefined) groups.push([renewal]);
    else group.push(renewal);
  }
  return groups;
}
