import { LockBackendError } from "@dlock/core";
import { Batch, defaultBackendTimeout, monotonicNow, type ProviderContext } from "@dlock/core/adapter";
import type { Connection } from "../client/connection.js";
import { serverCode } from "../client/lock-error.js";
import { type Change, hasRenewable, liveQueue, pipeline, renew } from "./changes.js";
import { documentId, type LockDocument, type LockState } from "./lock-document.js";

interface UpdateOptions {
  /** Monotonic ms after which the change must not take effect. Default: it may arrive at any time. */
  readonly deadline?: number;
  readonly upsert?: boolean;
}

interface Read {
  readonly key: string;
  readonly resolve: (state: Promise<LockState | undefined>) => void;
}

/** An idle document keeps its token for this long, which covers a new primary whose clock is behind by less. */
export const retentionSeconds = 600;
/** The number of documents that fit into the first reply of a cursor. */
const pageSize = 100;
const indexOptionsConflict = 85;
/** Overrides the collection's default, under which different claim ids could compare as equal. */
const collation = { locale: "simple" };
const projection = { _id: 0, key: 1, limit: 1, queue: liveQueue, now: "$$NOW" };

/** Reads and changes the documents of the locks. */
export class LockStore {
  readonly #connection: Connection<LockDocument>;
  readonly #emit: ProviderContext["emit"];
  readonly #reads = new Batch<Read>((reads) => this.#readAll(reads), pageSize);
  #hasRequestedIndex = false;

  constructor(connection: Connection<LockDocument>, emit: ProviderContext["emit"]) {
    this.#connection = connection;
    this.#emit = emit;
  }

  /** Applies a change in one majority write. Resolves with the new state, or `undefined` if the key has no document. */
  async update(key: string, change: Change, options: UpdateOptions = {}): Promise<LockState | undefined> {
    const { deadline, upsert = false } = options;
    if (upsert) this.#requestIndex();
    return this.#connection.send(async ({ collection, timeoutMS }) => {
      const sentAt = monotonicNow();
      const notAfter = deadline === undefined ? undefined : this.#serverTime(deadline);
      // The server refuses `$expr` in the filter of an upsert, so all conditions are in the pipeline.
      const state = (await collection.findOneAndUpdate({ _id: documentId(key) }, pipeline(change, notAfter), {
        upsert,
        returnDocument: "after",
        projection,
        collation,
        timeoutMS,
      })) as LockState | null;
      if (state === null) return undefined;
      this.#connection.clock.learn(state.now.getTime() * 1_000, sentAt);
      if (notAfter === undefined || state.now < notAfter) return state;
      // The reply came before the deadline, so the server's clock has jumped. The retry has the corrected estimate.
      throw new LockBackendError("The request reached MongoDB after its deadline.", { key, retryable: true });
    }, deadline);
  }

  /** Renews holds of different keys in one majority write. Resolves with true if all of them were renewed. */
  renewAll(holds: readonly { readonly key: string; readonly id: string }[], ttlMs: number): Promise<boolean> {
    const deadline = monotonicNow() + defaultBackendTimeout;
    const ids = holds.map(({ id }) => id);
    return this.#connection.send(async ({ collection, timeoutMS }) => {
      const filter = {
        _id: { $in: holds.map(({ key }) => documentId(key)) },
        $expr: { $and: [{ $lt: ["$$NOW", this.#serverTime(deadline)] }, hasRenewable(ids)] },
      };
      const result = await collection.updateMany(filter, pipeline(renew(ids, ttlMs)), { collation, timeoutMS });
      return result.modifiedCount === holds.length;
    }, deadline);
  }

  /** Reads the state of a key, which proves no hold. All reads of one turn of the event loop share a request. */
  read(key: string): Promise<LockState | undefined> {
    return new Promise((resolve) => this.#reads.add({ key, resolve }));
  }

  /** Yields the keys that may have a holder or a waiter. Each page is a request, so no cursor stays open. */
  async *keys(): AsyncGenerator<readonly string[]> {
    let lastKey = "";
    for (;;) {
      const filter = { _id: { $gt: documentId(lastKey) }, "queue.0": { $exists: true } };
      const page = await this.#connection.send(({ collection, timeoutMS }) => {
        const options = { projection: { key: 1 }, sort: { _id: 1 }, limit: pageSize, timeoutMS } as const;
        return collection.find(filter, options).toArray();
      });
      yield page.map(({ key }) => key);
      const last = page[pageSize - 1];
      if (last === undefined) return;
      lastKey = last.key;
    }
  }

  #readAll(reads: readonly Read[]): void {
    const filter = { _id: { $in: reads.map(({ key }) => documentId(key)) } };
    const found = this.#connection.send(({ collection, timeoutMS }) =>
      collection.find<LockState>(filter, { projection, timeoutMS }).toArray(),
    );
    for (const { key, resolve } of reads) {
      resolve(found.then((states) => states.find((state) => state.key === key)));
    }
  }

  /** The index only removes idle documents and never decides who holds a lock, so no request waits for it. */
  #requestIndex(): void {
    if (this.#hasRequestedIndex) return;
    this.#hasRequestedIndex = true;
    const created = this.#connection.send(({ collection, timeoutMS }) =>
      collection.createIndex({ idleAt: 1 }, { expireAfterSeconds: retentionSeconds, timeoutMS }),
    );
    created.catch((error: LockBackendError) => {
      // The index exists with a retention that an administrator chose.
      if (serverCode(error.cause) === indexOptionsConflict) return;
      if (error.retryable || error.noEffect) {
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
