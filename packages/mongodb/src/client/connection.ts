import { LockBackendError, LockConfigError, type Signal } from "@dlock/core";
import {
  defaultBackendTimeout,
  delay,
  monotonicNow,
  ServerClock,
  waitUnlessAborted,
  withDeadline,
} from "@dlock/core/adapter";
import type { Db, Document, FindOptions } from "mongodb";
import { clientOf, type DatabaseSource } from "./database-source.js";
import {
  type Hello,
  isReplicated,
  isRouter,
  isSameMember,
  type Now,
  nowOf,
  shardNow,
  unsupported,
  unsupportedCluster,
} from "./deployment.js";
import { IdleProbe } from "./idle-probe.js";
import {
  isLoginRejected,
  isReplicationTimeout,
  lockError,
  maxTimeExpired,
  replicationError,
  serverCode,
} from "./lock-error.js";
import { RequestLimiter, type Slot } from "./request-limiter.js";
import { RenewalPool } from "./renewal-pool.js";
import { asOutage } from "./handshake-watch.js";

export interface RequestOptions {
  /** Default: `defaultBackendTimeout` from now, which is also the maximum. */
  readonly deadline?: number | undefined;
  readonly isRenewal?: boolean;
  /** Checked when the request's turn comes. If it returns true, the request fails without being sent. */
  readonly isAbandoned?: () => boolean;
}

interface SendOptions extends RequestOptions {
  /** Default: the client that all kinds of requests share. */
  readonly source?: DatabaseSource;
}

/** One call of the driver. `maxTimeMS` stops it at the server, and `signal` in the driver. */
type Request<Reply> = (database: Db, limits: { maxTimeMS: number; signal: AbortSignal }) => Promise<Reply>;

/** A healthy replica set can take this long, so a shorter wait would blame replication for a tight deadline. */
const minReplicationWaitMs = 250;
/** A router hides the failover of its shard, so only this limit frees the slots of writes to a silent primary. */
const maxRouterWriteMs = 5_000;
/** How often a sharded cluster is checked again, because its collection can be sharded at any time. */
const clusterCheckIntervalMs = 60_000;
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

const ping: Request<unknown> = (database, { signal }) => database.command({ ping: 1 }, { signal });

/** Sends requests to the primary. Each settles by its deadline, in monotonic ms, and rejects with a `LockError`. */
export class Connection {
  readonly collection: string;
  readonly clock: ServerClock = new ServerClock();
  readonly #source: DatabaseSource;
  readonly #renewalPool: RenewalPool | undefined;
  readonly #idleProbe = new IdleProbe((options) => this.#send(ping, undefined, options));
  #handshake: Promise<Hello> | undefined;
  #shardClockRead: Promise<void> | undefined;
  #checkClusterAt = Infinity;
  /** Replication counts as stalled until this time, or until a write succeeds. */
  #stalledUntil = -Infinity;
  #isDirect = false;
  #hasLoggedIn = false;
  #isClosed = false;

  constructor(source: DatabaseSource, collection: string) {
    this.#source = source;
    this.collection = collection;
    const reserved = source.createForRenewals?.();
    if (reserved === undefined) return;
    this.#renewalPool = new RenewalPool(reserved, (options) =>
      this.#send(ping, undefined, { ...options, source: reserved }),
    );
  }

  /** True if the current handshake has shown that the server is not a router, so that `$$NOW` is the right clock. */
  get isDirect(): boolean {
    return this.#isDirect;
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
   */
  write<Reply>(build: (now: Now) => Document, options?: RequestOptions): Promise<Reply> {
    const pool = options?.isRenewal && this.#renewalPool?.isOpen ? this.#renewalPool : undefined;
    const ready = this.#ready(pool?.idleProbe).then(async (hello) => {
      this.#renewalPool?.prepare();
      if (!this.clock.known) await this.#readShardClock();
      return hello;
    });
    if (pool === undefined) return this.#write(build, ready, options);
    return this.#write<Reply>(build, ready, { ...options, source: pool.source }).catch((error: unknown) => {
      pool.recordFailure();
      throw error;
    });
  }

  /** Reads matching documents from the primary. */
  find<Result extends Document>(filter: Document, options: (now: Now) => FindOptions): Promise<Result[]> {
    const ready = this.#ready();
    return this.#send(async (database, limits) => {
      const allOptions = { ...findDefaults, ...options(nowOf(await ready)), ...limits };
      return database.collection(this.collection).find<Result>(filter, allOptions).toArray();
    }, ready);
  }

  /** Asks the primary or the router to describe itself. Rejects if locks cannot work there as declared. */
  hello(): Promise<Hello> {
    return this.#send(async (database, { signal }) => {
      const sentAt = monotonicNow();
      const hello = (await database.command({ hello: 1 }, { signal })) as Hello;
      let problem = unsupported(hello, database.databaseName, this.#source.isReplicated);
      if (isRouter(hello)) problem ??= await unsupportedCluster(database, this.collection, signal);
      if (problem !== undefined) throw new LockBackendError(problem, { noEffect: true });
      this.#isDirect = !isRouter(hello);
      if (isRouter(hello)) this.#checkClusterAt = sentAt + clusterCheckIntervalMs;
      else this.clock.learn(hello.localTime.getTime() * 1_000, sentAt);
      return hello;
    });
  }

  /**
   * Returns the deadline for an attempt. While replication stalls, the attempt ends a little before its caller gives
   * up, so that the caller learns the cause even if the request is still waiting to be sent.
   */
  attemptDeadline(callerDeadline: number): number {
    const now = monotonicNow();
    return now < this.#stalledUntil ? Math.min(callerDeadline, now + (callerDeadline - now) * 0.9) : callerDeadline;
  }

  /** Creates the error for a request that has reached its deadline. */
  timeoutError(noEffect = false): LockBackendError {
    if (monotonicNow() < this.#stalledUntil) return replicationError(noEffect);
    return new LockBackendError("MongoDB did not answer in time.", { retryable: true, noEffect });
  }

  /** Never rejects. The driver ends its sessions at the server first, which must not delay a shutdown for long. */
  async close(signal?: Signal): Promise<void> {
    this.#isClosed = true;
    const deadline = monotonicNow() + closeTimeoutMs;
    const createTimeoutError = (): Error => this.timeoutError();
    const close = async (): Promise<void> => {
      await Promise.all([this.#source.close(), this.#renewalPool?.source.close()]);
    };
    const closing = withDeadline(close, deadline, createTimeoutError, { background: true });
    await waitUnlessAborted(closing, signal).catch(() => {});
    this.#source.destroy?.();
    this.#renewalPool?.source.destroy?.();
  }

  #write<Reply>(build: (now: Now) => Document, ready: Promise<Hello>, options?: SendOptions): Promise<Reply> {
    const request: Request<Reply> = async (database, { maxTimeMS, signal }) => {
      const hello = await ready;
      const reply = await database.command({ ...build(nowOf(hello)), ...writeLimits(hello, maxTimeMS) }, { signal });
      // The driver does not throw for a failed statement of `update`.
      const [failure] = reply["writeErrors"] ?? [];
      if (failure !== undefined) throw Object.assign(new Error(failure.errmsg), { code: failure.code });
      this.#stalledUntil = -Infinity;
      // A single host may have been restarted in the other role since the handshake, which the driver does not report.
      // A standalone server sends no `operationTime`.
      const hasOperationTime = "operationTime" in reply;
      if (hasOperationTime === isReplicated(hello)) return reply as Reply;
      // A member also omits the field, for example until it has the keys to sign it.
      const isStillMember = isReplicated(hello) && (await isSameMember(database, hello, signal));
      if (isStillMember) return reply as Reply;
      this.#handshake = undefined;
      this.#isDirect = false;
      const message = "The MongoDB server may have joined or left a replica set, so the write has to be repeated.";
      throw new LockBackendError(message, { retryable: true });
    };
    return this.#send(request, ready, options);
  }

  /** This takes a write, because a router answers a read by itself as long as the database does not exist. */
  #readShardClock(): Promise<void> {
    const sentAt = monotonicNow();
    const update = [{ $set: { idleAt: shardNow } }];
    const command = { findAndModify: this.collection, query: { _id: "clock" }, update, upsert: true, new: true };
    this.#shardClockRead ??= this.#write<{ value: { idleAt: Date } }>(() => command, this.#ready())
      .then(({ value }) => this.clock.learn(value.idleAt.getTime() * 1_000, sentAt))
      .finally(() => {
        this.#shardClockRead = undefined;
      });
    return this.#shardClockRead;
  }

  #ready(idleProbe: IdleProbe = this.#idleProbe): Promise<Hello> {
    const probing = idleProbe.beforeRequest();
    if (probing !== undefined) return probing.then(() => this.#ready(idleProbe));
    if (monotonicNow() >= this.#checkClusterAt) this.#checkClusterAgain();
    this.#handshake ??= this.hello().catch((error: unknown) => {
      this.#handshake = undefined;
      throw error;
    });
    return this.#handshake;
  }

  /** No request waits for this check, because it may hang on a silent router. */
  #checkClusterAgain(): void {
    this.#checkClusterAt = monotonicNow() + clusterCheckIntervalMs;
    this.hello().catch((error: LockBackendError) => {
      if (!error.retryable) this.#handshake = undefined;
    });
  }

  async #send<Reply>(request: Request<Reply>, ready?: Promise<Hello>, options: SendOptions = {}): Promise<Reply> {
    const { source = this.#source } = options;
    // A request to a silent primary has to end even if its caller would wait longer, so that a retry finds the new one.
    const deadline = Math.min(options.deadline ?? Infinity, monotonicNow() + defaultBackendTimeout);
    const aborter = new AbortController();
    let namespace = this.collection;
    let slot: Slot | undefined;
    let wasSent = false;
    const createTimeoutError = (): LockBackendError => this.timeoutError(!wasSent);
    const sendInSlot = async (database: Db): Promise<Reply> => {
      namespace = `${database.databaseName}.${this.collection}`;
      slot = RequestLimiter.of(clientOf(database), source.poolShare).request(options.isRenewal ?? false, aborter);
      let isAnswered = false;
      try {
        await slot.granted;
        this.#checkOpen();
        const maxTimeMS = Math.ceil(deadline - monotonicNow());
        if (maxTimeMS <= 0 || options.isAbandoned?.()) throw createTimeoutError();
        wasSent = true;
        const reply = await request(database, { maxTimeMS, signal: aborter.signal });
        isAnswered = true;
        this.#hasLoggedIn = true;
        return reply;
      } finally {
        slot.free(isAnswered);
      }
    };
    const call = async (): Promise<Reply> => {
      await ready;
      this.#checkOpen();
      return source.use(sendInSlot);
    };
    try {
      return await withDeadline(call, deadline, createTimeoutError, { background: true });
    } catch (error) {
      if (isReplicationTimeout(error)) this.#stalledUntil = monotonicNow() + 2 * defaultBackendTimeout;
      void delay(abortDelayMs, { background: true }).then(() => {
        aborter.abort();
        // Drivers before 6.13 ignore the signal, and their dead connections would use up the slots.
        slot?.free();
      });
      // The last attempt of a call can be too short for the server to name the cause.
      const isStalled = serverCode(error) === maxTimeExpired && monotonicNow() < this.#stalledUntil;
      if (isStalled) throw replicationError(!wasSent, error);
      const failure = lockError(error, namespace, wasSent);
      // These settings have worked before, so a password or a certificate is probably being rotated.
      const mayBeRotation = this.#hasLoggedIn && (isLoginRejected(error) || failure instanceof LockConfigError);
      throw mayBeRotation ? asOutage(failure) : failure;
    }
  }

  /** Without this check, a request would open the client again. */
  #checkOpen(): void {
    if (this.#isClosed) throw new LockBackendError("The MongoDB provider is closed.", { noEffect: true });
  }
}

/**
 * Returns the write concern and the time limit of a write. The wait for replication ends before the request does, so
 * that the server can name the cause.
 *
 * A standalone server needs `w: 1`. With `w: "majority"`, MongoDB 8.3 leaves the wait for the journal to
 * replication, so a standalone server acknowledges a write that a crash can still lose.
 */
function writeLimits(hello: Hello, remainingMs: number): Document {
  if (!isReplicated(hello)) return { writeConcern: { w: 1, j: true }, maxTimeMS: remainingMs };
  const maxTimeMS = isRouter(hello) ? Math.min(remainingMs, maxRouterWriteMs) : remainingMs;
  const wtimeout = Math.max(Math.floor(maxTimeMS * 0.8), minReplicationWaitMs);
  return { writeConcern: { w: "majority", j: true, wtimeout }, maxTimeMS };
}
