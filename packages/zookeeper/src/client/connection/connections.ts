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

const heartbeatsPerTimeout = 12;
/** Callers wait 10 seconds by default, so this timeout leaves time to fail over to another server. */
const answerPatience = 4_000;

/**
 * Keeps one session connected. It reconnects whenever the connection breaks or the server becomes unresponsive.
 * Requests are never queued or resent: each is sent immediately or rejected, and it fails if its connection closes.
 */
export class Connections {
  readonly #search: ServerSearch;
  readonly #listener: ConnectionListener;
  #session: SessionTicket;
  #current: Connection | undefined;
  #start: ServersStart | undefined;
  /** The last zxid that the previous connection received. */
  #lastZxid = 0n;
  #end: ZooKeeperError | undefined;
  #closing: ZooKeeperError | undefined;
  #heartbeat: ReturnType<typeof setInterval> | undefined;
  #expiry: ReturnType<typeof setTimeout> | undefined;

  /** `timeoutMs` is the session timeout to request. The server adjusts a value that is outside of its limits. */
  constructor(servers: readonly Server[], timeout: number, config: ConnectionConfig, listener: ConnectionListener) {
    this.#session = newSession(timeout);
    this.#listener = listener;
    this.#search = new ServerSearch(servers, config, {
      watchFired: (path) => listener.watchFired(path),
      answered: (sentAt) => listener.answered(sentAt),
      // An existing session does not report unreachable servers, because it can resume when they come back.
      refused: (fault, isFinal) => {
        if (this.#session.id === 0n || isFinal) listener.refused(fault, isFinal && this.#session.id === 0n);
      },
    });
  }

  /** The reason why the last connection closed or could not be opened. */
  get lastError(): Error | undefined {
    return this.#search.lastError;
  }

  /** The session may still be alive while this is false. */
  get connected(): boolean {
    return this.#current !== undefined && this.#end === undefined;
  }

  /** True if a request can be sent. This turns false as soon as the socket breaks, slightly before `isConnected`. */
  get ready(): boolean {
    return this.endReason === undefined && this.#current?.isOpen === true;
  }

  /** The reason why the manager no longer reconnects, or `undefined` while it still does. */
  get endReason(): ZooKeeperError | undefined {
    return this.#end ?? this.#closing;
  }

  /** The session timeout that was negotiated with the server. */
  get timeout(): number {
    return this.#session.timeout;
  }

  /** 0 until a server has granted a session. */
  get sessionId(): bigint {
    return this.#session.id;
  }

  /** The incarnation of the connected servers, or `undefined` while there is no connection. */
  get start(): ServersStart | undefined {
    return this.#current && this.#start;
  }

  /** Rejects with `CONNECTION_LOSS` if there is no connection. See `PendingCalls.send`. */
  call<Result>(operation: Operation<Result>, succeeded: (sentAt: Instant) => void): Promise<Result> {
    if (!this.ready || this.#current === undefined) {
      return Promise.reject(this.endReason ?? unavailable("CONNECTION_LOSS", `${operation.name} was not sent`));
    }
    return this.#current.call(operation, succeeded);
  }

  /** Keeps the session connected until it ends, and reports each change to the listener. */
  async open(): Promise<void> {
    try {
      while (this.endReason === undefined) {
        const connection = await this.#search.find(this.#session);
        if (connection === undefined) return;
        if (this.endReason) {
          void connection.end();
          return;
        }
        const since = monotonicNow();
        this.#up(connection);
        const reason = await connection.closed;
        this.#lastZxid = connection.lastZxid;
        this.#down(reason);
        // Back off after a short-lived connection, or a server that keeps closing it would cause a busy loop.
        if (monotonicNow() - since < this.timeout / heartbeatsPerTimeout) await this.#search.pause(this.#session);
      }
    } catch (error) {
      this.stop(error as ZooKeeperError);
    }
  }

  /** Drops the current connection, which triggers a reconnect. */
  drop(reason: Error): void {
    this.#current?.drop(reason);
  }

  /** Closes the session on the server if it is connected. Always resolves by the monotonic time `until`. */
  async close(until: number): Promise<void> {
    this.#closing ??= new ZooKeeperError("CLOSED", "the session was closed", { noEffect: true });
    const reason = this.#closing;
    // Notify the holders first, because the servers grant their locks to other clients as soon as the session closes.
    this.#listener.ended(reason);
    const end = async () => this.#current?.end();
    await withDeadline(end, until, () => reason, { background: false }).catch(() => {});
    this.stop(reason);
  }

  /** Closes all connections. A server that has not yet granted the session receives a request to close it. */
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
    // A server may negotiate another timeout on a reconnect. Only the shortest timeout is safe to rely on.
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
