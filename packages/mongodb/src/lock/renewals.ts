import type { Signal } from "@dlock/core";
import { Batch, type ClaimRequest, DeadlineTimer, delay, monotonicNow } from "@dlock/core/adapter";
import type { RenewalTerms } from "./changes.js";
import { groupForWrites, idsOf } from "./key-groups.js";
import type { LockStore, RenewalOutcome } from "./lock-store.js";

interface RenewalTiming {
  /** When the holder asked for the renewal, which may since have waited for the reply to a shortening. */
  readonly askedAt: number;
  /** True if the renewal was already due when the grant arrived, so that the lease cannot afford a whole gap. */
  readonly isOverdue: boolean;
}

interface Renewal {
  readonly key: string;
  readonly id: string;
  readonly terms: RenewalTerms<number>;
  readonly askedAt: number;
  /** How long after the previous batch, and after `askedAt`, this renewal has to be sent at the latest. */
  readonly maxGapMs: number;
  readonly released: Signal;
  readonly resolve: (outcome: RenewalOutcome | Promise<RenewalOutcome>) => void;
}

/** This many batches overlap freely, so that one dead connection delays no other renewal. */
const maxUnspacedBatches = 2;
const gapsPerTtl = 6;
const maxBatchGapMs = 2_000;
/** A write needs only to reach the server before a release does, and a dead connection must not hold that up. */
const maxHeadStartMs = 250;

/**
 * Sends the renewals that are due together as one write. On a slow link it leaves gaps between the batches, so that a
 * few open connections serve any number of locks. A gap is shorter than the handshake of another connection would be.
 */
export class Renewals {
  readonly #store: LockStore;
  readonly #batch = new Batch<Renewal>((renewals) => this.#schedule(renewals), Infinity);
  readonly #timer = new DeadlineTimer(() => this.#sendWaiting(), { background: true });
  readonly #waiting: Renewal[] = [];
  readonly #headStarts = new Map<string, Promise<void>>();
  #sendAt = Infinity;
  #lastSentAt = 0;
  #batchesInFlight = 0;

  constructor(store: LockStore) {
    this.#store = store;
  }

  /** Restarts a lease. Rejects if the outcome is unknown. */
  renew(
    { key, id, ttl }: ClaimRequest,
    terms: RenewalTerms<number>,
    released: Signal,
    { askedAt, isOverdue }: RenewalTiming,
  ): Promise<RenewalOutcome> {
    const gapMs = Math.min(maxBatchGapMs, Math.min(ttl, terms.ttlMs) / gapsPerTtl);
    // Without any gap, a burst of late grants would take the open connections from the other locks.
    const maxGapMs = isOverdue ? gapMs / 2 : gapMs;
    return new Promise((resolve) => this.#batch.add({ key, id, terms, askedAt, maxGapMs, released, resolve }));
  }

  /**
   * Returns a promise that the claim's release should wait for, if a write for several keys is renewing the claim. A
   * release that overtook that write would cost its other holds a second round trip. The promise never rejects.
   */
  headStartOf(id: string): Promise<void> | undefined {
    return this.#headStarts.get(id);
  }

  #schedule(renewals: readonly Renewal[]): void {
    for (const renewal of renewals) {
      this.#waiting.push(renewal);
      this.#sendAt = Math.min(this.#sendAt, Math.min(this.#lastSentAt, renewal.askedAt) + renewal.maxGapMs);
    }
    if (this.#waiting.length === 0) return;
    if (this.#batchesInFlight < maxUnspacedBatches) this.#sendWaiting();
    else this.#timer.set(this.#sendAt);
  }

  #sendWaiting(): void {
    this.#timer.clear();
    this.#sendAt = Infinity;
    // A hold that was released during the gap would cost the rest of its batch a second round trip.
    const renewals: Renewal[] = [];
    for (const renewal of this.#waiting.splice(0)) {
      if (renewal.released.aborted) renewal.resolve("gone");
      else renewals.push(renewal);
    }
    if (renewals.length === 0) return;
    this.#lastSentAt = monotonicNow();
    this.#batchesInFlight += 1;
    void Promise.allSettled(this.#send(renewals)).then(() => {
      this.#batchesInFlight -= 1;
      this.#schedule([]);
    });
  }

  #send(renewals: readonly Renewal[]): readonly Promise<unknown>[] {
    const replies: Promise<unknown>[] = [];
    for (const alike of Map.groupBy(renewals, ({ terms }) => `${terms.ttlMs} ${terms.mayShorten}`).values()) {
      // The first renewal has the earliest deadline.
      const heldUntil = alike.reduce((earliest, { terms }) => Math.min(earliest, terms.heldUntil), Infinity);
      const terms = { ...(alike[0] as Renewal).terms, heldUntil };
      for (const write of groupForWrites(Map.groupBy(alike, ({ key }) => key))) {
        replies.push(...this.#renewKeys(write, terms));
      }
    }
    return replies;
  }

  #renewKeys(write: ReadonlyMap<string, readonly Renewal[]>, terms: RenewalTerms<number>): readonly Promise<unknown>[] {
    const areRenewed = write.size === 1 ? Promise.resolve(false) : this.#renewTogether(idsOf(write), terms);
    return [...write].map(([key, renewals]) => {
      const ids = renewals.map(({ id }) => id);
      // The reply for several keys is only a count. If that falls short, a write per key finds the ended holds.
      const outcomes = areRenewed.then((renewed) => (renewed ? undefined : this.#store.renew(key, ids, terms)));
      for (const { id, resolve } of renewals) {
        resolve(outcomes.then((byId) => (byId === undefined ? "renewed" : (byId.get(id) ?? "gone"))));
      }
      return outcomes;
    });
  }

  #renewTogether(idsByKey: ReadonlyMap<string, readonly string[]>, terms: RenewalTerms<number>): Promise<boolean> {
    const settled = new AbortController();
    const ids = [...idsByKey.values()].flat();
    const headStart: Promise<void> = delay(maxHeadStartMs, { background: true, signal: settled.signal }).then(() => {
      for (const id of ids) {
        if (this.#headStarts.get(id) === headStart) this.#headStarts.delete(id);
      }
    });
    for (const id of ids) this.#headStarts.set(id, headStart);
    return this.#store.renewAll(idsByKey, terms).finally(() => settled.abort("the write has settled"));
  }
}
