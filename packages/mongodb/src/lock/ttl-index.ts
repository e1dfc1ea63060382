import type { LockBackendError } from "@dlock/core";
import { monotonicNow, type ProviderContext } from "@dlock/core/adapter";
import type { Connection } from "../client/connection.js";
import { serverCode, unauthorized } from "../client/lock-error.js";

/** An idle document keeps its token for this long, which covers a new primary whose clock is behind by less. */
export const retentionSeconds = 600;
const index = { name: "idleAt_1", key: { idleAt: 1 }, expireAfterSeconds: retentionSeconds };
const minCheckIntervalMs = 3_000;
/** `BadValue`, with which the server refuses a hint for an index that does not exist. */
const badHint = 2;
const indexOptionsConflict = 85;

/** Keeps the index that removes idle documents. It never decides who holds a lock, so no request waits for it. */
export class TtlIndex {
  readonly #connection: Connection;
  readonly #emit: ProviderContext["emit"];
  #wasCreated = false;
  #mayBeMissing = true;
  #nextCheckAt = -Infinity;

  constructor(connection: Connection, emit: ProviderContext["emit"]) {
    this.#connection = connection;
    this.#emit = emit;
  }

  /** A write that inserted a document may also have created the collection anew, after someone dropped it. */
  recordInsert(): void {
    this.#mayBeMissing = true;
  }

  /** Creates the index in the background if it may be missing. */
  ensure(): void {
    if (!this.#mayBeMissing || monotonicNow() < this.#nextCheckAt) return;
    this.#mayBeMissing = false;
    this.#nextCheckAt = Infinity;
    this.#createIfMissing().then(
      () => {
        this.#wasCreated = true;
        this.#nextCheckAt = monotonicNow() + minCheckIntervalMs;
      },
      (error: LockBackendError) => this.#onFailure(error),
    );
  }

  async #createIfMissing(): Promise<void> {
    if (this.#wasCreated && (await this.#exists())) return;
    try {
      await this.#connection.command({ createIndexes: this.#connection.collection, indexes: [index] });
    } catch (error) {
      // After a conflict, the index exists with a retention that an administrator chose.
      if (serverCode((error as Error).cause) !== indexOptionsConflict) throw error;
    }
  }

  /** A read with a hint needs no privilege but `find`, and does not wait for replication as `createIndexes` does. */
  async #exists(): Promise<boolean> {
    try {
      await this.#connection.find({ idleAt: new Date(0) }, () => ({ hint: index.key }));
      return true;
    } catch (error) {
      if (serverCode((error as Error).cause) === badHint) return false;
      throw error;
    }
  }

  #onFailure(error: LockBackendError): void {
    // An outage or a failed login says nothing about the index, so the next attempt requests it again.
    if (serverCode(error.cause) !== unauthorized && (error.retryable || error.noEffect)) {
      this.#mayBeMissing = true;
      this.#nextCheckAt = -Infinity;
      return;
    }
    const message =
      "The TTL index could not be created, so idle lock documents pile up unless it already exists. Grant the action createIndex, or create the index yourself";
    this.#emit({ code: "NO_TTL_INDEX", message, error });
  }
}
