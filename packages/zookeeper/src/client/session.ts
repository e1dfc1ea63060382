import { type Instant, monotonicNow, onAbort } from "@dlock/core/adapter";
import { ConnectionManager } from "./connection/connection-manager.js";
import { EphemeralBudget } from "./ephemeral-budget.js";
import { NodeChecks } from "./node-checks.js";
import { NodeClient } from "./node-client.js";
import { check, type Operation } from "./protocol/operation.js";
import { unavailable, ZooKeeperError } from "./protocol/zookeeper-error.js";
import { ReadyWaiters } from "./ready-waiters.js";
import type { ServerIncarnation } from "./server-incarnation.js";
import { SessionValidity } from "./session-validity.js";
import { ClosedBeforeConnectResponse } from "./transport/connection-error.js";
import type { ConnectionConfig } from "./transport/credentials.js";
import { describeServerState, findMismatch } from "./transport/server-probe.js";
import type { Server } from "./transport/server.js";

/** The ensemble to connect to, and the settings of the session. */
export interface SessionOptions extends Partial<ConnectionConfig> {
  readonly servers: readonly Server[];
  /** The session timeout to request. The server may negotiate a different value: see `Session.timeoutMs`. */
  readonly timeoutMs: number;
  /** The ensemble's `tickTime` in milliseconds. Knowing it lets `certainUntil` guarantee the session for longer. */
  readonly tickTime?: number | undefined;
}

const closeTimeoutMs = 1_000;
/** How long `close` waits for a reconnect that is in progress. */
const reconnectGraceMs = 300;

/**
 * A session with a ZooKeeper ensemble. Requests are pipelined, and their replies arrive in order. Requests are not
 * queued while the session is disconnected.
 *
 * Every call settles: with the reply, with `CONNECTION_LOSS` (also if the server is unresponsive), or with the reason
 * why the session ended.
 */
export class Session extends NodeClient {
  readonly budget: EphemeralBudget = new EphemeralBudget();
  readonly #connections: ConnectionManager;
  readonly #validity: SessionValidity;
  readonly #checks: NodeChecks;
  readonly #lost = new AbortController();
  readonly #listeners = new Set<(isConnected: boolean) => void>();
  readonly #waiters = new ReadyWaiters();

  private constructor({ servers, timeoutMs, auth = [], sasl, tls, tickTime }: SessionOptions) {
    super();
    this.#validity = new SessionValidity(tickTime);
    this.#connections = new ConnectionManager(
      servers,
      Math.round(timeoutMs),
      { auth, sasl, tls },
      {
        onConnected: (sentAt) => this.#onConnected(sentAt),
        onDisconnected: () => this.#notifyListeners(false),
        onReply: (sentAt) => this.#validity.recordReply(sentAt, monotonicNow(), this.timeoutMs),
        onRoundFailed: (cause, isFinal) => this.#onRoundFailed(cause, isFinal),
        onWatchEvent: (path) => this.watches.fire(path),
        onHeartbeatDue: () => this.#sendHeartbeat(),
        onEnded: (reason) => this.#onEnded(reason),
      },
    );
    this.#checks = new NodeChecks((paths) => this.call(check(paths)));
  }

  /**
   * Resolves with a connected and authenticated session. Rejects when every server has been tried once, when the signal
   * aborts, or at the monotonic time `until`, whichever comes first.
   */
  static async open(options: SessionOptions, until: number, signal?: AbortSignal): Promise<Session> {
    const session = new Session(options);
    const stop = () =>
      session.#connections.stop(new ZooKeeperError("CLOSED", "the client closed the session", { noEffect: true }));
    void session.#connections.open();
    const stopListening = signal && onAbort(signal, stop);
    try {
      await session.ready(until);
    } catch (error) {
      stop();
      const { cause } = error as Error;
      const mismatch = await findMismatch(cause, options.servers, options.tls);
      if (mismatch) throw unavailable("TLS_FAILED", "no session", mismatch);
      if (!(cause instanceof ClosedBeforeConnectResponse) || options.tls) throw error;
      throw unavailable("CONNECTION_LOSS", await describeServerState(cause.server), cause);
    } finally {
      stopListening?.();
    }
    return session;
  }

  /** The session id, which is the `ephemeralOwner` of this session's ephemeral nodes. */
  get id(): bigint {
    return this.#connections.sessionId;
  }

  /** The session timeout that was negotiated with the server. */
  get timeoutMs(): number {
    return this.#connections.timeoutMs;
  }

  /**
   * Aborts when the session expires, is closed, fails to authenticate, or reaches no server for two session timeouts.
   * All watches then fire, and all calls reject.
   */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** Identifies the period between two restarts of the servers. It is `undefined` while there is no connection. */
  get incarnation(): ServerIncarnation | undefined {
    return this.#connections.incarnation;
  }

  /** The session may still be alive while this is false. */
  get isConnected(): boolean {
    return this.#connections.isConnected;
  }

  /** True if a request can be sent, in which case `ready` resolves immediately. */
  get isReady(): boolean {
    // Do not use `isConnected` here: it stays true until a broken socket emits `close`. A caller that retried
    // immediately while it is true would starve the event loop, so `close` would never be emitted.
    return this.#connections.isReady && !this.#validity.isSuspended;
  }

  /** The reason why the session is disconnected, or `undefined` while it is connected. */
  get lastError(): Error | undefined {
    return this.isConnected ? undefined : this.#connections.lastError;
  }

  /** Calls the listener whenever `isConnected` changes. Returns a function that removes the listener. */
  onConnection(listener: (isConnected: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  /** Resolves when a request can be sent. Rejects at the monotonic time `until`, or as soon as the session is lost. */
  async ready(until: number): Promise<void> {
    if (this.#connections.endReason) throw this.#connections.endReason;
    if (this.isReady) return;
    // If the connection is ready but the session is not, the machine was suspended and the session may have expired.
    // Only a reconnect proves immediately that it is still alive.
    if (this.#connections.isReady) this.#connections.drop(new Error("the machine was suspended"));
    await this.#waiters.wait(until, () =>
      unavailable("CONNECTION_LOSS", "no server was ready in time", this.#connections.lastError),
    );
  }

  /**
   * Returns the monotonic time until which the session is guaranteed to be alive, even without a connection.
   * Acknowledged writes extend it.
   */
  certainUntil(): number {
    return this.#lost.signal.aborted ? Number.NEGATIVE_INFINITY : this.#validity.until;
  }

  /** True if a check through the leader would hardly extend `certainUntil`, and half of the timeout is left. */
  get isFreshlyProven(): boolean {
    const now = monotonicNow();
    return this.#validity.isFresh(now) && this.certainUntil() >= now + this.timeoutMs / 2;
  }

  /** See `NodeChecks.check`. */
  checkNode(path: string): Promise<void> {
    return this.#checks.check(path);
  }

  /**
   * Checks the node with every heartbeat until the returned function is called. Calls `onGone` once if the node no
   * longer exists.
   */
  keepChecking(path: string, onGone: () => void): () => void {
    return this.#checks.repeat(path, onGone);
  }

  /**
   * Closes the session, on the server too if a server is reachable. It is safe to call in any state and never rejects.
   */
  async close(): Promise<void> {
    await this.ready(monotonicNow() + reconnectGraceMs).catch(() => {});
    await this.#connections.close(monotonicNow() + closeTimeoutMs);
  }

  /** Like `close`, but does not wait for a server. If none gets the request, the session expires. */
  drop(): void {
    void this.#connections.close(monotonicNow());
  }

  protected override call<Result>(operation: Operation<Result>, onSuccess?: () => void): Promise<Result> {
    return this.#connections.call(operation, (sentAt) => {
      if (operation.isThroughLeader) this.#validity.recordLeaderReply(sentAt, this.timeoutMs);
      onSuccess?.();
    });
  }

  #onConnected(sentAt: Instant): void {
    this.#validity.recordRenewal(sentAt, this.timeoutMs);
    this.#waiters.settle();
    this.#notifyListeners(true);
    this.#sendHeartbeat();
    // Restoring many watches in one request would run into size limits. Fire them instead, so that their owners read
    // the nodes and set the watches again.
    this.watches.fireAll();
  }

  /** Keeps the session alive. Node checks go through the leader, so they also extend `certainUntil`. */
  #sendHeartbeat(): void {
    if (this.#checks.isIdle) this.exists("/").catch(() => {});
    else this.#checks.checkRepeated();
  }

  #onRoundFailed(cause: Error | undefined, isFinal: boolean): void {
    this.#waiters.settle(
      unavailable(isFinal ? "TLS_FAILED" : "CONNECTION_LOSS", "could not open a session on any server", cause),
    );
  }

  #onEnded(reason: ZooKeeperError): void {
    this.#lost.abort(reason);
    this.#waiters.settle(reason);
    this.#notifyListeners(false);
    this.watches.fireAll();
  }

  #notifyListeners(isConnected: boolean): void {
    for (const listener of this.#listeners) listener(isConnected);
  }
}
