import { LockBackendError } from "@dlock/core";
import { defaultBackendTimeout, delay, monotonicNow, ServerClock, withDeadline } from "@dlock/core/adapter";
import type { Db, Document, FindOptions, ObjectId } from "mongodb";
import type { DatabaseSource } from "./database-source.js";
import { lockError } from "./lock-error.js";

/** The fields of the reply to `hello` that dlock reads. */
export interface Hello {
  readonly localTime: Date;
  readonly maxWireVersion: number;
  readonly setName?: string;
  /** True, instead of `setName`, on a member whose replica set has not been initiated yet. */
  readonly isreplicaset?: boolean;
  readonly topologyVersion?: { readonly processId: ObjectId };
  readonly arbiters?: readonly string[];
  /** `"isdbgrid"` on the router of a sharded cluster. */
  readonly msg?: string;
}

/** One call of the driver. `maxTimeMS` stops it at the server, and `signal` in the driver. */
type Request<Reply> = (database: Db, limits: { maxTimeMS: number; signal: AbortSignal }) => Promise<Reply>;

/** MongoDB 5.0, the oldest version that is tested. */
const minWireVersion = 13;
/** Aborting a request closes its connection, so a reply that is only a little late gets this long to arrive. */
const abortDelayMs = 2_000;
const closeTimeoutMs = 1_000;
/** Overrides what a query would inherit from the application's client. */
const findDefaults: FindOptions = {
  readPreference: "primary",
  readConcern: { level: "local" },
  raw: false,
  promoteValues: true,
  promoteLongs: true,
  useBigInt64: false,
};

/** Sends requests to the primary. Each settles by its deadline, in monotonic ms, and rejects with a `LockError`. */
export class Connection {
  readonly collection: string;
  readonly clock: ServerClock = new ServerClock();
  readonly #source: DatabaseSource;
  #handshake: Promise<Hello> | undefined;
  #isClosed = false;

  constructor(source: DatabaseSource, collection: string) {
    this.#source = source;
    this.collection = collection;
  }

  /**
   * Runs a command. Unlike the methods of a collection, it inherits no defaults from the client, can be aborted,
   * and leaves retries to core.
   */
  command<Reply>(command: Document): Promise<Reply> {
    const request: Request<Reply> = (database, { maxTimeMS, signal }) =>
      database.command({ ...command, maxTimeMS }, { signal }) as Promise<Reply>;
    return this.#send(request, this.#ready());
  }

  /**
   * Runs a command that writes, and resolves once the write would survive a crash or a failover. `build` is called
   * right before the command is sent, when `clock` is known.
   *
   * A standalone server needs `w: 1`. With `w: "majority"`, MongoDB 8.3 leaves the wait for the journal to
   * replication, so a standalone server acknowledges a write that a crash can still lose.
   */
  write<Reply>(build: () => Document, deadline?: number): Promise<Reply> {
    const handshake = this.#ready();
    const request: Request<Reply> = async (database, { maxTimeMS, signal }) => {
      const hello = await handshake;
      const isReplicated = isReplicaSet(hello);
      const writeConcern = { w: isReplicated ? "majority" : 1, j: true };
      const reply = await database.command({ ...build(), writeConcern, maxTimeMS }, { signal });
      // A single host may have been restarted in the other role since the handshake, which the driver does not report.
      // Only the members of a replica set send `operationTime`.
      const hasOperationTime = "operationTime" in reply;
      if (hasOperationTime === isReplicated) return reply as Reply;
      // A member also omits the field, for example until it has the keys to sign it.
      const isStillMember = isReplicated && (await this.#isSameMember(hello));
      if (isStillMember) return reply as Reply;
      this.#handshake = undefined;
      const message = "The MongoDB server may have joined or left a replica set, so the write has to be repeated.";
      throw new LockBackendError(message, { retryable: true });
    };
    return this.#send(request, handshake, deadline);
  }

  /** Reads matching documents from the primary. */
  find<Result extends Document>(filter: Document, options: FindOptions): Promise<Result[]> {
    return this.#send((database, limits) => {
      const cursor = database
        .collection(this.collection)
        .find<Result>(filter, { ...findDefaults, ...options, ...limits });
      return cursor.toArray();
    }, this.#ready());
  }

  /** Asks the primary to describe itself. Rejects if locks cannot work there as declared. */
  hello(): Promise<Hello> {
    return this.#send(async (database, { signal }) => {
      const sentAt = monotonicNow();
      const hello = (await database.command({ hello: 1 }, { signal })) as Hello;
      const problem = unsupported(hello, database.databaseName, this.#source.isReplicated);
      if (problem !== undefined) throw new LockBackendError(problem, { noEffect: true });
      this.clock.learn(hello.localTime.getTime() * 1_000, sentAt);
      return hello;
    });
  }

  /** Never rejects. The driver ends its sessions at the server first, which must not delay a shutdown for long. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const deadline = monotonicNow() + closeTimeoutMs;
    await withDeadline(() => this.#source.close(), deadline, timeoutError, { background: true }).catch(() => {});
  }

  /**
   * Resolves with true if the server is still the process that sent `previous`. Never rejects, because the errors of
   * `hello` have `noEffect`, which would be wrong for the caller's write.
   */
  async #isSameMember(previous: Hello): Promise<boolean> {
    const current = await this.hello().catch(() => undefined);
    return current !== undefined && isReplicaSet(current) && processIdOf(current) === processIdOf(previous);
  }

  #ready(): Promise<Hello> {
    this.#handshake ??= this.hello().catch((error: unknown) => {
      this.#handshake = undefined;
      throw error;
    });
    return this.#handshake;
  }

  async #send<Reply>(request: Request<Reply>, ready?: Promise<Hello>, callerDeadline = Infinity): Promise<Reply> {
    // A request to a silent primary has to end even if its caller would wait longer, so that a retry finds the new one.
    const deadline = Math.min(callerDeadline, monotonicNow() + defaultBackendTimeout);
    const aborter = new AbortController();
    let namespace = this.collection;
    let wasSent = false;
    const createTimeoutError = (): LockBackendError => timeoutError(!wasSent);
    const call = async (): Promise<Reply> => {
      await ready;
      // Without this check, the request would open a new client.
      if (this.#isClosed) throw new LockBackendError("The MongoDB provider is closed.", { noEffect: true });
      return this.#source.use((database) => {
        namespace = `${database.databaseName}.${this.collection}`;
        const maxTimeMS = Math.ceil(deadline - monotonicNow());
        if (maxTimeMS <= 0) throw createTimeoutError();
        wasSent = true;
        return request(database, { maxTimeMS, signal: aborter.signal });
      });
    };
    try {
      return await withDeadline(call, deadline, createTimeoutError, { background: true });
    } catch (error) {
      void delay(abortDelayMs, { background: true }).then(() => aborter.abort());
      throw lockError(error, namespace, wasSent);
    }
  }
}

function isReplicaSet({ setName, isreplicaset }: Hello): boolean {
  return setName !== undefined || isreplicaset === true;
}

function processIdOf({ topologyVersion }: Hello): string | undefined {
  return topologyVersion?.processId.toHexString();
}

/** Explains why locks would not be safe on this server. Returns `undefined` if they are. */
function unsupported(hello: Hello, databaseName: string, expectsReplicaSet: boolean): string | undefined {
  const { maxWireVersion, msg } = hello;
  if (maxWireVersion < minWireVersion) return "This server is not supported. Use MongoDB 5.0 or later.";
  if (msg === "isdbgrid") {
    return "Sharded clusters are not supported, because each mongos would expire locks by its own clock. Use a replica set.";
  }
  if (expectsReplicaSet && !isReplicaSet(hello)) {
    return "Expected a replica set but reached a standalone server. Connect to it with mongodb://host:port.";
  }
  if (isReplicaSet(hello) && databaseName === "local") {
    return 'The database "local" is not replicated, so a failover would lose its locks. Choose another database.';
  }
  return undefined;
}

function timeoutError(noEffect = false): LockBackendError {
  return new LockBackendError("MongoDB did not answer in time.", { retryable: true, noEffect });
}
