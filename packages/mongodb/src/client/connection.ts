import { LockBackendError } from "@dlock/core";
import { defaultBackendTimeout, monotonicNow, ServerClock, withDeadline } from "@dlock/core/adapter";
import type { Collection, CollectionOptions, Db, Document } from "mongodb";
import type { DatabaseSource } from "./database-source.js";
import { lockError } from "./lock-error.js";

/** What a request is sent to. Each call of the driver has to pass `timeoutMS`. */
export interface Target<Schema extends Document> {
  readonly database: Db;
  readonly collection: Collection<Schema>;
  readonly timeoutMS: number;
}

/** The fields of the reply to `hello` that dlock reads. */
export interface Hello {
  readonly localTime: Date;
  readonly maxWireVersion: number;
  readonly setName?: string;
  readonly arbiters?: readonly string[];
  /** `"isdbgrid"` on the router of a sharded cluster. */
  readonly msg?: string;
}

/** Overrides the client's settings for decoding replies. */
export const plainValues = { raw: false, promoteValues: true, promoteLongs: true, useBigInt64: false } as const;

/** Overrides the client's defaults: only a write that a majority has journaled survives a failover or a crash. */
const collectionOptions: CollectionOptions = {
  writeConcern: { w: "majority", journal: true },
  readConcern: { level: "local" },
  readPreference: "primary",
  ...plainValues,
};

/** MongoDB 4.4, the first version that evaluates expressions in a projection. */
const minWireVersion = 9;
const closeTimeoutMs = 1_000;

/** Sends requests to the collection of locks. Each request settles by its deadline, and rejects with a `LockError`. */
export class Connection<Schema extends Document> {
  readonly clock: ServerClock = new ServerClock();
  readonly #source: DatabaseSource;
  readonly #collectionName: string;
  #handshake: Promise<Hello> | undefined;
  #isClosed = false;

  constructor(source: DatabaseSource, collectionName: string) {
    this.#source = source;
    this.#collectionName = collectionName;
  }

  /** Calls `request` once the server has been checked and its clock is known. `deadline` is in monotonic ms. */
  async send<Reply>(
    request: (target: Target<Schema>) => Promise<Reply>,
    deadline: number = monotonicNow() + defaultBackendTimeout,
  ): Promise<Reply> {
    this.#handshake ??= this.hello().catch((error: unknown) => {
      this.#handshake = undefined;
      throw error;
    });
    return this.#send(request, deadline, this.#handshake);
  }

  /** Asks the primary to describe itself. Rejects if locks cannot work there as declared. */
  async hello(): Promise<Hello> {
    const hello = await this.#send(async ({ database, timeoutMS }) => {
      const sentAt = monotonicNow();
      const reply = (await database.command({ hello: 1 }, { timeoutMS, ...plainValues })) as Hello;
      this.clock.learn(reply.localTime.getTime() * 1_000, sentAt);
      return reply;
    }, monotonicNow() + defaultBackendTimeout);
    if (hello.maxWireVersion < minWireVersion) {
      throw new LockBackendError("This server is not supported. Use MongoDB 4.4 or later.", { noEffect: true });
    }
    if (this.#source.isReplicated && hello.setName === undefined && hello.msg !== "isdbgrid") {
      const message = "Expected a replica set but reached a standalone server. Connect to it with mongodb://host:port.";
      throw new LockBackendError(message, { noEffect: true });
    }
    return hello;
  }

  /** Never rejects. The driver ends its sessions at the server first, which must not delay a shutdown for long. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const deadline = monotonicNow() + closeTimeoutMs;
    await withDeadline(() => this.#source.close(), deadline, timeoutError, { background: true }).catch(() => {});
  }

  async #send<Reply>(
    request: (target: Target<Schema>) => Promise<Reply>,
    deadline: number,
    handshake?: Promise<Hello>,
  ): Promise<Reply> {
    let namespace = this.#collectionName;
    const call = async (): Promise<Reply> => {
      await handshake;
      // Without this check, the request would open a new client.
      if (this.#isClosed) throw new LockBackendError("The MongoDB provider is closed.", { noEffect: true });
      const database = await this.#source.database();
      const collection = database.collection<Schema>(this.#collectionName, collectionOptions);
      namespace = collection.namespace;
      const timeoutMS = Math.ceil(deadline - monotonicNow());
      // The driver reads 0 as "no timeout".
      if (timeoutMS <= 0) throw timeoutError();
      return request({ database, collection, timeoutMS });
    };
    try {
      // `timeoutMS` does not cover the driver's first connection.
      return await withDeadline(call, deadline, timeoutError, { background: true });
    } catch (error) {
      void this.#source.recover(error);
      throw lockError(error, namespace);
    }
  }
}

function timeoutError(): LockBackendError {
  return new LockBackendError("MongoDB did not reply in time.", { retryable: true });
}
