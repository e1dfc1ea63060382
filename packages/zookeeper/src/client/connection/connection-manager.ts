import { type Instant, monotonicNow, withDeadline } from "@dlock/core/adapter";
import { newSession, type SessionCredentials } from "../protocol/login.js";
import type { Operation } from "../protocol/operation.js";
import { failedWith, unavailable, ZooKeeperError } from "../protocol/zookeeper-error.js";
import type { ConnectionConfig } from "../transport/credentials.js";
import { type ServerIncarnation, nextIncarnation } from "../server-incarnation.js";
import type { Server } from "../transport/server.js";
import type { Connection, ServerListener } from "./connection.js";
import { ServerSelector } from "./server-selector.js";

/** Receives the connection events of a session. Its methods must not throw. */
export interface ConnectionListener extends ServerListener {
  /** The session is connected and authenticated. `sentAt` is the time just before the connect request was sent. */
  onConnected(sentAt: Instant): void;
  onDisconnected(): void;
  /**
   * Every server was tried, and none accepted the session. `isFinal` means that all of them failed because of a
   * configuration mismatch, so a retry cannot help.
   */
  onRoundFailed(error: Error | undefined, isFinal: boolean): void;
  /** The client must send a request now to keep the session alive. */
  onHeartbeatDue(): void;
  /** This process can no longer use the session. May be called twice. */
  onEnded(reason: ZooKeeperError): void;
}

const heartbeatsPerTimeout = 12;
/** A load balancer may close a connection that is silent for longer than 20 seconds, whatever the session timeout. */
const maxHeartbeatIntervalMs = 15_000;
/** Callers wait 10 seconds by default, so this timeout leaves time to fail over to another server. */
const defaultReplyTimeoutMs = 4_000;

/**
 * Keeps one session connected. It reconnects whenever the connection breaks or the server becomes unresponsive.
 * Requests are never queued or resent: each is sent immediately or rejected, and it fails if its connection closes.
 */
export class ConnectionManager {
  readonly #selector: ServerSelector;
  readonly #listener: ConnectionListener;
  #session: SessionCredentials;
  #current: Connection | undefined;
  #incarnation: ServerIncarnation | undefined;
  /** The last zxid that the previous connection received. */
  #lastZxid = 0n;
  #stopReason: ZooKeeperError | undefined;
  #closeReason: ZooKeeperError | undefined;
  #heartbeatTimer: ReturnType<typeof setInterval> | undefined;
  #expiryTimer: ReturnType<typeof setTimeout> | undefined;

  /** `timeoutMs` is the session timeout to request. The server adjusts a value that is outside of its limits. */
  constructor(servers: readonly Server[], timeoutMs: number, config: ConnectionConfig, listener: ConnectionListener) {
    this.#session = newSession(timeoutMs);
    this.#listener = listener;
    this.#selector = new ServerSelector(servers, config, {
      onWatchEvent: (path) => listener.onWatchEvent(path),
      onReply: (sentAt) => listener.onReply(sentAt),
      // An existing session does not report unreachable servers, because it can resume when they come back.
      onRoundFailed: (error, isFinal) => {
        if (this.#session.id === 0n || isFinal) listener.onRoundFailed(error, isFinal && this.#session.id === 0n);
      },
    });
  }

  /** The reason why the last connection closed or could not be opened. */
  get lastError(): Error | undefined {
    return this.#selector.lastError;
  }

  /** The session may still be alive while this is false. */
  get isConnected(): boolean {
    return this.#current !== undefined && this.#stopReason === undefined;
  }

  /** True if a request can be sent. This turns false as soon as the socket breaks, slightly before `isConnected`. */
  get isReady(): boolean {
    return this.endReason === undefined && this.#current?.isOpen === true;
  }

  /** The reason why the manager no longer reconnects, or `undefined` while it still does. */
  get endReason(): ZooKeeperError | undefined {
    return this.#stopReason ?? this.#closeReason;
  }

  /** The session timeout that was negotiated with the server. */
  get timeoutMs(): number {
    return this.#session.timeoutMs;
  }

  /** 0 until a server has granted a session. */
  get sessionId(): bigint {
    return this.#session.id;
  }

  /** Identifies the period between two restarts of the servers. It is `undefined` while there is no connection. */
  get incarnation(): ServerIncarnation | undefined {
    return this.#current && this.#incarnation;
  }

  /** Rejects with `CONNECTION_LOSS` if there is no connection. See `PendingCalls.send`. */
  call<Result>(operation: Operation<Result>, onSuccess: (sentAt: Instant) => void): Promise<Result> {
    if (!this.isReady || this.#current === undefined) {
      return Promise.reject(this.endReason ?? unavailable("CONNECTION_LOSS", `${operation.name} was not sent`));
    }
    return this.#current.call(operation, onSuccess);
  }

  /** Keeps the session connected until it ends, and reports each change to the listener. */
  async open(): Promise<void> {
    try {
      while (this.endReason === undefined) {
        const connection = await this.#selector.find(this.#session);
        if (connection === undefined) return;
        if (this.endReason) {
          void connection.end();
          return;
        }
        const since = monotonicNow();
        this.#onConnected(connection);
        const reason = await connection.closed;
        this.#lastZxid = connection.lastZxid;
        this.#onDisconnected(reason);
        // Back off after a short-lived connection, or a server that keeps closing it would cause a busy loop.
        if (monotonicNow() - since < this.timeoutMs / heartbeatsPerTimeout) await this.#selector.backOff(this.#session);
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
    this.#closeReason ??= new ZooKeeperError("CLOSED", "the session was closed", { noEffect: true });
    const reason = this.#closeReason;
    // Notify the holders first, because the servers grant their locks to other clients as soon as the session closes.
    this.#listener.onEnded(reason);
    const end = async () => this.#current?.end();
    await withDeadline(end, until, () => reason, { background: false }).catch(() => {});
    this.stop(reason);
  }

  /** Closes all connections. A server that has not yet granted the session receives a request to close it. */
  stop(reason: ZooKeeperError): void {
    if (this.#stopReason) return;
    this.#stopReason = reason;
    clearTimeout(this.#expiryTimer);
    this.#current?.drop(reason);
    this.#selector.stop();
    this.#listener.onEnded(reason);
  }

  #onConnected(connection: Connection): void {
    const { timeoutMs } = this.#session;
    const { session, connectSentAt } = connection;
    // A server may negotiate another timeout on a reconnect. Only the shortest timeout is safe to rely on.
    this.#session =
      this.#session.id === 0n ? session : { ...session, timeoutMs: Math.min(timeoutMs, session.timeoutMs) };
    this.#current = connection;
    const view = { zxid: connection.lastZxid, lastZxid: this.#lastZxid, session: session.id };
    this.#incarnation = nextIncarnation(this.#incarnation, view);
    clearTimeout(this.#expiryTimer);
    void connection.setReplyTimeout(this.#selector.replyTimeoutMs(defaultReplyTimeoutMs, this.#session));
    this.#heartbeatTimer = setInterval(
      () => this.#listener.onHeartbeatDue(),
      Math.min(this.timeoutMs / heartbeatsPerTimeout, maxHeartbeatIntervalMs),
    ).unref();
    this.#listener.onConnected(connectSentAt);
  }

  #onDisconnected(reason: Error): void {
    this.#current = undefined;
    clearInterval(this.#heartbeatTimer);
    if (this.#stopReason) return;
    this.#selector.lastError = reason;
    if (failedWith(reason, "SESSION_LOST", "AUTH_FAILED")) return this.stop(reason as ZooKeeperError);
    const expired = () => this.stop(unavailable("SESSION_LOST", "no server could be reached", this.lastError));
    this.#expiryTimer = setTimeout(expired, 2 * this.timeoutMs).unref();
    this.#listener.onDisconnected();
  }
}
