import { LockBackendError, type Signal } from "@dlock/core";
import { monotonicNow, ServerClock, waitUnlessAborted, withDeadline } from "@dlock/core/adapter";
import type { Document, FindOptions } from "mongodb";
import type { DatabaseSource } from "./database-source.js";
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
import { writeDurably } from "./durable-write.js";
import { IdleProbe } from "./idle-probe.js";
import { RenewalPools } from "./renewal-pools.js";
import { type Request, type RequestOptions, RequestSender, type SendOptions } from "./request-sender.js";

/** How often a sharded cluster is checked again, because its collection can be sharded at any time. */
const clusterCheckIntervalMs = 60_000;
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

/** Runs commands on the primary, after a handshake has shown what kind of server it is and what its clock reads. */
export class Connection {
  readonly collection: string;
  readonly clock: ServerClock = new ServerClock();
  readonly sender: RequestSender;
  /** Undefined for the application's client. */
  readonly renewalPools: RenewalPools | undefined;
  readonly #source: DatabaseSource;
  readonly #idleProbe = new IdleProbe((options) => this.sender.send(ping, undefined, options));
  #handshake: Promise<Hello> | undefined;
  #shardClockRead: Promise<void> | undefined;
  #checkClusterAt = Infinity;
  #isDirect = false;

  constructor(source: DatabaseSource, collection: string) {
    this.#source = source;
    this.collection = collection;
    this.sender = new RequestSender(source, collection);
    if (source.createForRenewals === undefined) return;
    this.renewalPools = new RenewalPools(
      source.createForRenewals.bind(source),
      (reserved) => (options) => this.sender.send(ping, undefined, { ...options, source: reserved }),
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
    return this.sender.send(request, this.#ready());
  }

  /**
   * Runs a command that writes, and resolves once the write would survive a crash or a failover. `build` is called
   * right before the command is sent, when `clock` is known.
   */
  write<Reply>(build: (now: Now) => Document, options?: RequestOptions): Promise<Reply> {
    const pool = options?.isRenewal ? this.renewalPools?.current : undefined;
    const ready = this.#ready(pool?.idleProbe).then(async (hello) => {
      this.renewalPools?.prepare();
      if (!this.clock.known) await this.#readShardClock();
      return hello;
    });
    if (pool === undefined) return this.#write(build, ready, options);
    const reply = this.#write<Reply>(build, ready, { ...options, source: pool.source });
    return pool.track(reply).catch((error: unknown) => {
      pool.recordFailure();
      throw error;
    });
  }

  /** Reads matching documents from the primary. */
  find<Result extends Document>(filter: Document, options: (now: Now) => FindOptions): Promise<Result[]> {
    const ready = this.#ready();
    return this.sender.send(async (database, limits) => {
      const allOptions = { ...findDefaults, ...options(nowOf(await ready)), ...limits };
      return database.collection(this.collection).find<Result>(filter, allOptions).toArray();
    }, ready);
  }

  /** Asks the primary or the router to describe itself. Rejects if locks cannot work there as declared. */
  hello(): Promise<Hello> {
    return this.sender.send(async (database, { signal }) => {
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

  /** Never rejects. The driver ends its sessions at the server first, which must not delay a shutdown for long. */
  async close(signal?: Signal): Promise<void> {
    this.sender.close();
    const deadline = monotonicNow() + closeTimeoutMs;
    const createTimeoutError = (): Error => this.sender.timeoutError();
    const close = async (): Promise<void> => {
      await Promise.all([this.#source.close(), this.renewalPools?.close()]);
    };
    const closing = withDeadline(close, deadline, createTimeoutError, { background: true });
    await waitUnlessAborted(closing, signal).catch(() => {});
    this.#source.destroy?.();
    this.renewalPools?.destroy();
  }

  #write<Reply>(build: (now: Now) => Document, ready: Promise<Hello>, options?: SendOptions): Promise<Reply> {
    const request: Request<Reply> = async (database, limits) => {
      const hello = await ready;
      const reply = await writeDurably(database, hello, build(nowOf(hello)), limits);
      this.sender.recordReplicated();
      // A single host may have been restarted in the other role since the handshake, which the driver does not report.
      // A standalone server sends no `operationTime`.
      const hasOperationTime = "operationTime" in reply;
      if (hasOperationTime === isReplicated(hello)) return reply as Reply;
      // A member also omits the field, for example until it has the keys to sign it.
      const isStillMember = isReplicated(hello) && (await isSameMember(database, hello, limits.signal));
      if (isStillMember) return reply as Reply;
      this.#handshake = undefined;
      this.#isDirect = false;
      const message = "The MongoDB server may have joined or left a replica set, so the write has to be repeated.";
      throw new LockBackendError(message, { retryable: true });
    };
    return this.sender.send(request, ready, options);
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
}
