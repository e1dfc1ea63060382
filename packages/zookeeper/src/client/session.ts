import type { ConnectionOptions } from "node:tls";
import { type Instant, monotonicNow, onAbort } from "@dlock/core/adapter";
import { Connections } from "./connection/connections.js";
import { EphemeralBudget } from "./ephemeral-budget.js";
import { NodeChecks } from "./node-checks.js";
import { NodeClient } from "./node-client.js";
import { check, type Operation } from "./protocol/operation.js";
import { unavailable, ZooKeeperError } from "./protocol/zookeeper-error.js";
import { ReadyWaiters } from "./ready-waiters.js";
import type { ServersStart } from "./servers-start.js";
import { SessionValidity } from "./session-validity.js";
import { ClosedBeforeGreeting } from "./transport/connection-error.js";
import type { Credentials } from "./transport/credentials.js";
import { describeServerState, findMismatch } from "./transport/server-probe.js";
import type { Server } from "./transport/server.js";

/** The ensemble to connect to, and the session to ask for. */
export interface SessionOptions {
  readonly servers: readonly Server[];
  /** The session timeout in ms that is requested. The server may choose another one: see `Session.timeout`. */
  readonly timeout: number;
  readonly auth?: readonly Credentials[] | undefined;
  /** See `ConnectionConfig`. */
  readonly sasl?: boolean | undefined;
  /** Options of `node:tls`. Without them everything is sent in clear. */
  readonly tls?: ConnectionOptions | undefined;
  /** The ensemble's `tickTime` in ms. If it is known, the session is certain for longer. */
  readonly tickTime?: number | undefined;
}

/** ms in which `close` ends the session at the server. */
const closeTimeout = 1_000;
/** ms for which `close` waits for a connection that is being made. */
const reconnectGrace = 300;

/**
 * One session with an ensemble. Every call settles: with its answer, with `CONNECTION_LOSS` (also when a server does not answer
 * for too long), or with the end of the session. No call is queued while the session is disconnected. No call waits for the one
 * before it; they are answered in order.
 */
export class Session extends NodeClient {
  readonly budget: EphemeralBudget = new EphemeralBudget();
  readonly #connections: Connections;
  readonly #validity: SessionValidity;
  readonly #checks: NodeChecks;
  readonly #lost = new AbortController();
  readonly #listeners = new Set<(connected: boolean) => void>();
  readonly #waiters = new ReadyWaiters();

  private constructor({ servers, timeout, auth = [], sasl, tls, tickTime }: SessionOptions) {
    super();
    this.#validity = new SessionValidity(tickTime);
    this.#connections = new Connections(
      servers,
      Math.round(timeout),
      { auth, sasl, tls },
      {
        connected: (sentAt) => this.#connected(sentAt),
        disconnected: () => this.#tellListeners(false),
        answered: (sentAt) => this.#validity.answered(sentAt, monotonicNow(), this.timeout),
        refused: (cause, isFinal) => this.#refused(cause, isFinal),
        watchFired: (path) => this.watches.fire(path),
        heartbeatDue: () => this.#beat(),
        ended: (reason) => this.#ended(reason),
      },
    );
    this.#checks = new NodeChecks((paths) => this.call(check(paths)));
  }

  /**
   * Resolves with a connected and authenticated session. Rejects by `until` (monotonic ms), earlier when every server was tried
   * once, and when the signal aborts.
   */
  static async open(options: SessionOptions, until: number, signal?: AbortSignal): Promise<Session> {
    const session = new Session(options);
    const giveUp = () =>
      session.#connections.stop(new ZooKeeperError("CLOSED", "the session was given up", { noEffect: true }));
    void session.#connections.open();
    const stopListening = signal && onAbort(signal, giveUp);
    try {
      await session.ready(until);
    } catch (error) {
      giveUp();
      const { cause: fault } = error as Error;
      const mismatch = await findMismatch(fault, options.servers, options.tls);
      if (mismatch) throw unavailable("TLS_FAILED", "no session", mismatch);
      if (!(fault instanceof ClosedBeforeGreeting) || options.tls) throw error;
      throw unavailable("CONNECTION_LOSS", await describeServerState(fault.server), fault);
    } finally {
      stopListening?.();
    }
    return session;
  }

  /** The `ephemeralOwner` of the nodes that end with this session. */
  get id(): bigint {
    return this.#connections.sessionId;
  }

  /** The session timeout in ms, as it was negotiated with the server. */
  get timeout(): number {
    return this.#connections.timeout;
  }

  /**
   * Aborts when the session is over: expired, closed, refused, or without any server for two timeouts. Then every watch is called
   * and every call rejects.
   */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** The start of the servers that it is connected to; `undefined` while it is not connected. */
  get start(): ServersStart | undefined {
    return this.#connections.start;
  }

  /** False does not mean that the session is lost. */
  get connected(): boolean {
    return this.#connections.connected;
  }

  /** True if `ready` would resolve at once: a call would be sent. */
  get isReady(): boolean {
    // Not `connected`: a caller that asks again at once whenever a call is not sent would keep the broken socket from closing.
    return this.#connections.ready && !this.#validity.isSuspended;
  }

  /** The reason why there is no connection; `undefined` while there is one. */
  get lastError(): Error | undefined {
    return this.connected ? undefined : this.#connections.lastError;
  }

  /** Calls the listener at every change of `connected`, until the returned function is called. */
  onConnection(listener: (connected: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Resolves when a call would be sent. Rejects by `until` (monotonic ms), and at once when the session is lost. */
  async ready(until: number): Promise<void> {
    if (this.#connections.endReason) throw this.#connections.endReason;
    if (this.isReady) return;
    // The machine was suspended. Only a new connection makes the session certain again at once.
    if (this.#connections.ready) this.#connections.drop(new Error("the machine slept"));
    await this.#waiters.wait(until, () =>
      unavailable("CONNECTION_LOSS", "no server was ready in time", this.#connections.lastError),
    );
  }

  /** Returns the monotonic ms until which the session certainly lives, also without a connection. Every acknowledged write renews it. */
  certainUntil(): number {
    return this.#lost.signal.aborted ? Number.NEGATIVE_INFINITY : this.#validity.until;
  }

  /** Resolves when the leader has said that the node exists. Rejects with `NO_NODE` if it does not. Checks in the same iteration of the event loop share a request. */
  checkNode(path: string): Promise<void> {
    return this.#checks.check(path);
  }

  /** Checks the node with every heartbeat, until the returned function is called. Calls `gone` once if the node does not exist any more. */
  keepChecking(path: string, gone: () => void): () => void {
    return this.#checks.repeat(path, gone);
  }

  /** Ends the session at the server if that can be reached. May be called in every state; never rejects. */
  async close(): Promise<void> {
    await this.ready(monotonicNow() + reconnectGrace).catch(() => {});
    await this.#connections.close(monotonicNow() + closeTimeout);
  }

  protected override call<Result>(operation: Operation<Result>, succeeded?: () => void): Promise<Result> {
    return this.#connections.call(operation, (sentAt) => {
      if (operation.throughLeader) this.#validity.confirmed(sentAt, this.timeout);
      succeeded?.();
    });
  }

  #connected(sentAt: Instant): void {
    this.#validity.renewed(sentAt, this.timeout);
    this.#waiters.settle();
    this.#tellListeners(true);
    this.#beat();
    // The watches are not set again, as a request for many has limits of its own. Their owners read again instead.
    this.watches.fireAll();
  }

  /** Keeps the session alive. Checks of nodes go through the leader, and so make it certain too. */
  #beat(): void {
    if (this.#checks.idle) this.exists("/").catch(() => {});
    else this.#checks.checkRepeated();
  }

  #refused(cause: Error | undefined, isFinal: boolean): void {
    this.#waiters.settle(
      unavailable(isFinal ? "TLS_FAILED" : "CONNECTION_LOSS", "no server had a session to give", cause),
    );
  }

  #ended(reason: ZooKeeperError): void {
    this.#lost.abort(reason);
    this.#waiters.settle(reason);
    this.#tellListeners(false);
    this.watches.fireAll();
  }

  #tellListeners(connected: boolean): void {
    for (const listener of this.#listeners) listener(connected);
  }
}
