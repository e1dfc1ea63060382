import { type Instant, monotonicNow, withDeadline } from "@dlock/core/adapter";
import { newSession, type SessionTicket } from "../protocol/login.js";
import type { Operation } from "../protocol/operation.js";
import { failedWith, unavailable, ZooKeeperError } from "../protocol/zookeeper-error.js";
import type { ConnectionConfig } from "../transport/credentials.js";
import { type ServersStart, serversStart } from "../servers-start.js";
import type { Server } from "../transport/server.js";
import type { Connection } from "./connection.js";
import type { ConnectionListener } from "./connection-listener.js";
import { patienceWith } from "./patience.js";
import { ServerSearch } from "./server-search.js";

/** The number of heartbeats in one session timeout. */
const heartbeatsPerTimeout = 12;
/** ms for which a server may owe an answer, if nothing else is known: callers wait for 10 seconds by default, and another server may take over. */
const answerPatience = 4_000;

/**
 * The connections of one session, one after the other: a new one is made whenever one breaks, and when a server does not answer. A
 * call is sent at once or never, and is over when the connection on which it was sent closes.
 */
export class Connections {
  readonly #search: ServerSearch;
  readonly #listener: ConnectionListener;
  #session: SessionTicket;
  /** The one that serves us. */
  #current: Connection | undefined;
  #start: ServersStart | undefined;
  /** The last transaction that a server had seen when it served us. */
  #lastZxid = 0n;
  #end: ZooKeeperError | undefined;
  #closing: ZooKeeperError | undefined;
  #heartbeat: ReturnType<typeof setInterval> | undefined;
  #expiry: ReturnType<typeof setTimeout> | undefined;

  /** `timeout`: the session timeout in ms that is requested. The server chooses another one where this is beyond its limits. */
  constructor(servers: readonly Server[], timeout: number, config: ConnectionConfig, listener: ConnectionListener) {
    this.#session = newSession(timeout);
    this.#listener = listener;
    this.#search = new ServerSearch(servers, config, {
      watchFired: (path) => listener.watchFired(path),
      answered: (sentAt) => listener.answered(sentAt),
      // A session that exists waits for absent servers in silence: they come back by themselves.
      refused: (fault, isFinal) => {
        if (this.#session.id === 0n || isFinal) listener.refused(fault, isFinal && this.#session.id === 0n);
      },
    });
  }

  /** The reason why the last connection ended, or could not be made. */
  get lastError(): Error | undefined {
    return this.#search.lastError;
  }

  /** False does not mean that the session is lost. */
  get connected(): boolean {
    return this.#current !== undefined && this.#end === undefined;
  }

  /** True if a call would be sent. A broken connection counts as connected for a moment longer. */
  get ready(): boolean {
    return this.endReason === undefined && this.#current?.isOpen === true;
  }

  /** The reason why no other connection will be made. */
  get endReason(): ZooKeeperError | undefined {
    return this.#end ?? this.#closing;
  }

  /** The session timeout in ms, as it was negotiated with the server. */
  get timeout(): number {
    return this.#session.timeout;
  }

  /** 0 until a server has given a session. */
  get sessionId(): bigint {
    return this.#session.id;
  }

  /** `undefined` while there is no connection. */
  get start(): ServersStart | undefined {
    return this.#current && this.#start;
  }

  /** Rejects with `CONNECTION_LOSS` when it is not connected. See `PendingCalls.send`. */
  call<Result>(operation: Operation<Result>, succeeded: (sentAt: Instant) => void): Promise<Result> {
    if (!this.ready || this.#current === undefined) {
      return Promise.reject(this.endReason ?? unavailable("CONNECTION_LOSS", `${operation.name} was not sent`));
    }
    return this.#current.call(operation, succeeded);
  }

  /** Keeps the session connected until it is over. The listener hears how that goes. */
  async open(): Promise<void> {
    try {
      while (this.endReason === undefined) {
        const connection = await this.#search.find(this.#session);
        if (connection === undefined) return;
        if (this.endReason) return void connection.end();
        const since = monotonicNow();
        this.#up(connection);
        const reason = await connection.closed;
        this.#lastZxid = connection.lastZxid;
        this.#down(reason);
        // A server that hangs up at once is not asked again at once.
        if (monotonicNow() - since < this.timeout / heartbeatsPerTimeout) await this.#search.pause(this.#session);
      }
    } catch (error) {
      this.stop(error as ZooKeeperError);
    }
  }

  /** Closes the connection, in whose place another one is made. */
  drop(reason: Error): void {
    this.#current?.drop(reason);
  }

  /** Ends the session at the server if it is connected. Resolves by `until` (monotonic ms) in any case; never rejects. */
  async close(until: number): Promise<void> {
    const reason = (this.#closing ??= new ZooKeeperError("CLOSED", "the session was closed", { noEffect: true }));
    // Before the servers learn of it: they give the locks to others at once.
    this.#listener.ended(reason);
    const end = async () => this.#current?.end();
    await withDeadline(end, until, () => reason, { background: false }).catch(() => {});
    this.stop(reason);
  }

  /** Closes all connections. A server that is still to give the session is told to end it. */
  stop(reason: ZooKeeperError): void {
    if (this.#end) return;
    this.#end = reason;
    clearTimeout(this.#expiry);
    this.#current?.drop(reason);
    this.#search.stop();
    this.#listener.ended(reason);
  }

  #up(connection: Connection): void {
    const { timeout } = this.#session;
    const { session, askedAt } = connection;
    // What was promised for a longer timeout does not hold for a shorter one.
    this.#session = this.#session.id === 0n ? session : { ...session, timeout: Math.min(timeout, session.timeout) };
    this.#current = connection;
    const view = { zxid: connection.lastZxid, lastZxid: this.#lastZxid, session: session.id };
    this.#start = serversStart(this.#start, view);
    clearTimeout(this.#expiry);
    const { servers, slowestStep } = this.#search;
    void connection.limitSilence(patienceWith(answerPatience, { timeout: this.timeout, servers, slowestStep }));
    this.#heartbeat = setInterval(() => this.#listener.heartbeatDue(), this.timeout / heartbeatsPerTimeout).unref();
    this.#listener.connected(askedAt);
  }

  #down(reason: Error): void {
    this.#current = undefined;
    clearInterval(this.#heartbeat);
    if (this.#end) return;
    this.#search.lastError = reason;
    if (failedWith(reason, "SESSION_LOST", "AUTH_FAILED")) return this.stop(reason as ZooKeeperError);
    const expired = () => this.stop(unavailable("SESSION_LOST", "no server could be reached", this.lastError));
    this.#expiry = setTimeout(expired, 2 * this.timeout).unref();
    this.#listener.disconnected();
  }
}
