import { LockBackendError, type Signal } from "@dlock/core";
import { type ClaimRequest, hadNoEffect, isRetryable, messageOf, monotonicNow } from "@dlock/core/adapter";
import type { Document } from "mongodb";
import type { Connection } from "../client/connection.js";
import { isReplicationTimeout, serverCode } from "../client/lock-error.js";
import { freeLockPipeline } from "./changes.js";
import { collation, documentId, filterByKeys, type QueueEntry } from "./lock-document.js";
import type { TtlIndex } from "./ttl-index.js";

/** An attempt of a claim that cannot have an entry yet. Any hold that it has afterwards is therefore a new lease. */
interface FirstAttempt {
  readonly request: ClaimRequest;
  readonly deadline: number;
  readonly released: Signal;
}

/** The first entry of each key's queue after a shared write, by the id of its claim. */
export type QueueHeads = ReadonlyMap<string, QueueEntry>;

/** A shared write returns no tokens. Reading them takes a second round trip, which pays only for this many keys. */
const minKeysPerWrite = 8;
/** The number of documents that fit into the first reply of a cursor. */
const maxKeysPerWrite = 100;
/** A held key takes three round trips in a batch instead of one, so a batch of mostly held keys causes a pause. */
const pauseMs = 30_000;

/** Acquires many free keys with one write, and reads their tokens with a second request. */
export class SharedAttempts {
  readonly #connection: Connection;
  readonly #index: TtlIndex;
  #pausedUntil = 0;

  constructor(connection: Connection, index: TtlIndex) {
    this.#connection = connection;
    this.#index = index;
  }

  /** Sends those attempts for which sharing pays, and returns their outcomes by key. The keys must differ. */
  send(attempts: readonly FirstAttempt[]): ReadonlyMap<string, Promise<QueueHeads>> {
    const outcomes = new Map<string, Promise<QueueHeads>>();
    if (!this.#connection.isDirect || monotonicNow() < this.#pausedUntil) return outcomes;
    for (let from = 0; attempts.length - from >= minKeysPerWrite; from += maxKeysPerWrite) {
      const batch = attempts.slice(from, from + maxKeysPerWrite);
      const heads = this.#write(batch).then(() => this.#read(batch).catch(throwAsUnknown), ignoreStatementError);
      for (const { request } of batch) outcomes.set(request.key, heads);
    }
    return outcomes;
  }

  async #write(attempts: readonly FirstAttempt[]): Promise<void> {
    const { collection, clock } = this.#connection;
    const upsertOf = ({ request, deadline }: FirstAttempt): Document => {
      const stages = freeLockPipeline(request, new Date(clock.at(deadline) / 1_000));
      return { q: { _id: documentId(request.key) }, u: stages, upsert: true, collation };
    };
    const build = (): Document => ({ update: collection, updates: attempts.map(upsertOf), ordered: false });
    this.#index.ensure();
    const { upserted } = await this.#connection.write<{ upserted?: unknown }>(build, {
      deadline: Math.max(...attempts.map(({ deadline }) => deadline)),
      isAbandoned: () => attempts.every(({ released }) => released.aborted),
    });
    if (upserted !== undefined) this.#index.recordInsert();
  }

  /** A local read could show a grant that a failover undoes, if a second copy of the write has made it. */
  async #read(attempts: readonly FirstAttempt[]): Promise<QueueHeads> {
    const sentAt = monotonicNow();
    const filter = filterByKeys(attempts.map(({ request }) => request.key));
    const documents = await this.#connection.find<{ head?: QueueEntry; now: Date }>(filter, (now) => ({
      projection: { _id: 0, head: { $first: "$queue" }, now },
      readConcern: { level: "majority" },
    }));
    if (documents[0] !== undefined) this.#connection.clock.learn(documents[0].now.getTime() * 1_000, sentAt);
    const heads = new Map(documents.flatMap(({ head }) => (head ? [[head.id, head]] : [])));
    const grants = attempts.filter(({ request }) => heads.has(request.id));
    if (grants.length < attempts.length / 2) this.#pausedUntil = monotonicNow() + pauseMs;
    return heads;
  }
}

/** Rethrows the error of a request that follows a shared write. That write may have taken effect even if this had none. */
export function throwAsUnknown(cause: unknown): never {
  if (!hadNoEffect(cause)) throw cause;
  throw new LockBackendError(messageOf(cause), { cause, retryable: isRetryable(cause) });
}

/** One unusable document must not fail the other keys. Without a head, each attempt is repeated alone. */
function ignoreStatementError(error: LockBackendError): QueueHeads {
  const mayConcernOneKey = serverCode(error.cause) !== undefined && !isReplicationTimeout(error.cause);
  if (!mayConcernOneKey || hadNoEffect(error)) throw error;
  return new Map();
}
