import { LockBackendError } from "@dlock/core";
import { Batch, monotonicNow, type ProviderContext } from "@dlock/core/adapter";
import type { Connection } from "../client/connection.js";
import { serverCode, unauthorized } from "../client/lock-error.js";
import { type Change, hasRenewable, idByKey, liveQueue, pipeline, renew } from "./changes.js";
import { documentId, type LockState } from "./lock-document.js";

interface UpdateOptions {
  /** Monotonic ms after which the change must not take effect. Default: it may arrive at any time. */
  readonly deadline?: number;
  readonly upsert?: boolean;
}

interface Hold {
  readonly key: string;
  readonly id: string;
}

interface Read {
  readonly key: string;
  readonly resolve: (state: Promise<LockState | undefined>) => void;
}

/** An idle document keeps its token for this long, which covers a new primary whose clock is behind by less. */
export const retentionSeconds = 600;
/** Overrides the collection's default, under which different claim ids could compare as equal. */
const collation = { locale: "simple" };
const projection = { _id: 0, key: 1, limit: 1, queue: liveQueue, now: "$$NOW" };
/** The number of documents that fit into the first reply of a cursor. */
const pageSize = 100;
const indexOptionsConflict = 85;

/** Reads and changes the documents of the locks. */
export class LockStore {
  readonly #connection: Connection;
  readonly #emit: ProviderContext["emit"];
  readonly #reads = new Batch<Read>((reads) => this.#readAll(reads), pageSize);
  #hasRequestedIndex = false;

  constructor(connection: Connection, emit: ProviderContext["emit"]) {
    this.#connection = connection;
    this.#emit = emit;
  }

  /** Applies a change in one durable write. Resolves with the new state, or `undefined` if there is no document. */
  async update(key: string, change: Change, options: UpdateOptions = {}): Promise<LockState | undefined> {
    const { deadline, upsert = false } = options;
    if (upsert) this.#requestIndex();
    const sentAt = monotonicNow();
    let notAfter: Date | undefined;
    const { value: state } = await this.#connection.write<{ value: LockState | null }>(() => {
      notAfter = deadline === undefined ? undefined : this.#serverTime(deadline);
      return {
        findAndModify: this.#connection.collection,
        // The server refuses `$expr` in the filter of an upsert, so all conditions are in the pipeline.
        query: { _id: documentId(key) },
        update: pipeline(change, notAfter),
        upsert,
        new: true,
        fields: projection,
        collation,
      };
    }, deadline);
    if (state === null) return undefined;
    this.#connection.clock.learn(state.now.getTime() * 1_000, sentAt);
    if (notAfter === undefined || state.now < notAfter) return state;
    // The reply was in time, so the server's clock may have jumped. A retry has the corrected estimate.
    throw new LockBackendError("The request reached MongoDB after its deadline.", { key, retryable: true });
  }

  /** Renews holds of different keys in one durable write. Resolves with true if all of them were renewed. */
  async renewAll(holds: readonly Hold[], ttlMs: number, deadline: number): Promise<boolean> {
    const id = idByKey(holds);
    const { nModified } = await this.#connection.write<{ nModified: number }>(() => {
      const filter = {
        _id: { $in: holds.map(({ key }) => documentId(key)) },
        $expr: { $and: [{ $lt: ["$$NOW", this.#serverTime(deadline)] }, hasRenewable(id)] },
      };
      const update = { q: filter, u: pipeline(renew(id, ttlMs)), multi: true, collation };
      return { update: this.#connection.collection, updates: [update] };
    }, deadline);
    return nModified === holds.length;
  }

  /** Reads the state of a key, which proves no hold. All reads of one turn of the event loop share a request. */
  read(key: string): Promise<LockState | undefined> {
    return new Promise((resolve) => this.#reads.add({ key, resolve }));
  }

  /** Yields the keys that may have a holder or a waiter. Each page is a request, so no cursor stays open. */
  async *keys(): AsyncGenerator<readonly string[]> {
    const options = { projection: { key: 1 }, sort: { _id: 1 }, limit: pageSize } as const;
    let lastKey: string | undefined = "";
    while (lastKey !== undefined) {
      const filter = { _id: { $gt: documentId(lastKey) }, "queue.0": { $exists: true } };
      const page: readonly { key: string }[] = await this.#connection.find<{ key: string }>(filter, options);
      yield page.map(({ key }) => key);
      lastKey = page[pageSize - 1]?.key;
    }
  }

  #readAll(reads: readonly Read[]): void {
    const filter = { _id: { $in: reads.map(({ key }) => documentId(key)) } };
    const found = this.#connection.find<LockState>(filter, { projection });
    for (const { key, resolve } of reads) {
      resolve(found.then((states) => states.find((state) => state.key === key)));
    }
  }

  /** The index only removes idle documents and never decides who holds a lock, so no request waits for it. */
  #requestIndex(): void {
    if (this.#hasRequestedIndex) return;
    this.#hasRequestedIndex = true;
    const index = { name: "idleAt_1", key: { idleAt: 1 }, expireAfterSeconds: retentionSeconds };
    const created = this.#connection.command({ createIndexes: this.#connection.collection, indexes: [index] });
    created.catch((error: LockBackendError) => {
      const code = serverCode(error.cause);
      // The index exists with a retention that an administrator chose.
      if (code === indexOptionsConflict) return;
      // An outage or a failed login says nothing about the index, so the next attempt requests it again.
      if (code !== unauthorized && (error.retryable || error.noEffect)) {
        this.#hasRequestedIndex = false;
        return;
      }
      const message =
        "The TTL index could not be created, so idle lock documents pile up unless it already exists. Grant the action createIndex, or run: dlock doctor";
      this.#emit({ code: "NO_TTL_INDEX", message, error });
    });
  }

  /** Converts monotonic ms to the server's clock. The estimate is never late. */
  #serverTime(time: number): Date {
    return new Date(this.#connection.clock.at(time) / 1_000);
  }
}
