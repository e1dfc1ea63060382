import { type LockBackendError, LockConfigError } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import type { Document } from "mongodb";
import type { Connection } from "../client/connection.js";
import { serverCode, unauthorized } from "../client/lock-error.js";

/** An idle document keeps its token for this long, which covers a new primary whose clock is behind by less. */
const retentionSeconds = 600;
const index = { name: "idleAt_1", key: { idleAt: 1 }, expireAfterSeconds: retentionSeconds };
const minCheckIntervalMs = 3_000;
/** `BadValue`, with which the server refuses a hint for an index that does not exist. */
const badHint = 2;
const indexOptionsConflict = 85;

/** Returns the shell command with which an administrator creates the index. */
export function createIndexCommand(collection: string): string {
  return `db.getCollection(${JSON.stringify(collection)}).createIndex({ idleAt: 1 }, { expireAfterSeconds: ${retentionSeconds} })`;
}

/**
 * Keeps the index that removes idle documents. It never decides who holds a lock, so an attempt waits for it only
 * after it was found missing.
 */
export class TtlIndex {
  readonly #connection: Connection;
  #state: "unchecked" | "assumed" | "missing" = "unchecked";
  #isCheckDue = true;
  #nextCheckAt = -Infinity;
  #checking: Promise<void> | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** True if the latest check proved that there is no index, and could not create it. */
  get isMissing(): boolean {
    return this.#state === "missing";
  }

  /** A write that inserted a document may also have created the collection anew, after someone dropped it. */
  recordInsert(): void {
    this.#isCheckDue = true;
  }

  /** Creates the index in the background if it may be missing. */
  ensure(): void {
    if (!this.#isCheckDue || monotonicNow() < this.#nextCheckAt) return;
    this.#check(this.#state !== "unchecked").catch(() => {}); // The attempt reports an outage itself.
  }

  /** Rejects with `LockConfigError` if the index is missing. It looks again first, because it may exist by now. */
  async require(): Promise<void> {
    if (this.#state === "assumed") return;
    await this.#check(true);
    if (!this.isMissing) return;
    const command = createIndexCommand(this.#connection.collection);
    const message = `The MongoDB collection of the locks has no TTL index, and dlock cannot create it, so every key would leave a document forever. Grant the action createIndex, or run this in the database of the locks: ${command}`;
    throw new LockConfigError({ field: "collection", accepted: "a collection with a TTL index on idleAt", message });
  }

  /** With `readsFirst`, an index that exists costs no write. Without it, a missing one costs no read. */
  #check(readsFirst: boolean): Promise<void> {
    this.#checking ??= this.#updateState(readsFirst).finally(() => {
      this.#checking = undefined;
    });
    return this.#checking;
  }

  async #updateState(readsFirst: boolean): Promise<void> {
    this.#isCheckDue = false;
    try {
      this.#state = (await this.#staysMissing(readsFirst)) ? "missing" : "assumed";
      this.#nextCheckAt = monotonicNow() + minCheckIntervalMs;
    } catch (error) {
      if (saysNothingOfIndex(error)) {
        this.#isCheckDue = true;
        throw error;
      }
      // The server will not tell this user whether the index exists, which is no reason to refuse locks.
      this.#state = "assumed";
      this.#nextCheckAt = Infinity;
    }
  }

  async #staysMissing(readsFirst: boolean): Promise<boolean> {
    if (readsFirst && !(await this.#isAbsent())) return false;
    try {
      await this.#connection.command({ createIndexes: this.#connection.collection, indexes: [index] });
      return false;
    } catch (error) {
      // After a conflict, the index exists with a retention that an administrator chose.
      if (serverCode((error as Error).cause) === indexOptionsConflict) return false;
      if (saysNothingOfIndex(error)) throw error;
      return readsFirst || this.#isAbsent();
    }
  }

  /** A read with a hint needs no privilege but `find`, and does not wait for replication as `createIndexes` does. */
  async #isAbsent(): Promise<boolean> {
    if ((await this.#readThrough(index.key)) === "found") return false;
    // The server accepts any hint for a collection that does not exist.
    const control = await this.#readThrough({ noSuchField: 1 });
    if (control !== "no index") return control === "empty";
    // The first lock may have created the collection since the first read. A descending index expires documents too.
    if ((await this.#readThrough(index.key)) !== "no index") return false;
    return (await this.#readThrough({ idleAt: -1 })) === "no index";
  }

  async #readThrough(hint: Document): Promise<"found" | "empty" | "no index"> {
    try {
      const documents = await this.#connection.find({}, () => ({ hint, limit: 1, projection: { _id: 1 } }));
      return documents.length > 0 ? "found" : "empty";
    } catch (error) {
      if (serverCode((error as Error).cause) === badHint) return "no index";
      throw error;
    }
  }
}

/** True for an outage or a failed login, after which the next attempt checks again. */
function saysNothingOfIndex(error: unknown): boolean {
  const { cause, retryable, noEffect } = error as LockBackendError;
  return serverCode(cause) !== unauthorized && (retryable || noEffect);
}
