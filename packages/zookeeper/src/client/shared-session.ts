import { setTimeout as sleep } from "node:timers/promises";
import {
  ConnectBackoff,
  isError,
  monotonicNow,
  onAbort,
  type ProviderContext,
  withDeadline,
} from "@dlock/core/adapter";
import { failedWith, unavailable, ZooKeeperError } from "./protocol/zookeeper-error.js";
import { Session, type SessionOptions } from "./session.js";
import { ClosedInHandshake } from "./transport/connection-error.js";

/** How long to retry the first connect when servers abort the TLS handshake, because they may still be starting. */
const startupTimeoutMs = 10_000;
const retryDelayMs = 200;
/** See `reportDeadline`. */
const reportMarginMs = 20;

/**
 * A session that the claims of a provider share. It is opened on first use and reopened after it is lost. Its timeout
 * acts as the ttl of all those claims, because each different ttl would need its own session and connection.
 */
export class SharedSession {
  /** When the last attempt to open a session began, or 0 before the first attempt. `ConnectBackoff` reads it. */
  triedAt = 0;
  readonly #backoff: ConnectBackoff;
  readonly #options: SessionOptions;
  readonly #emit: ProviderContext["emit"];
  readonly #onReconnect: (session: Session) => void;
  #session: Session | undefined;
  #opening: Promise<void> | undefined;
  #attempt: Promise<void> | undefined;
  /** The reason why the last attempt to open a session failed. */
  #openError: Error | undefined;
  readonly #closing = new AbortController();

  /** `onReconnect` is called when an existing session reconnects, before any claim can use the new connection. */
  constructor(options: SessionOptions, emit: ProviderContext["emit"], onReconnect: (session: Session) => void) {
    this.#options = options;
    this.#emit = emit;
    this.#onReconnect = onReconnect;
    this.#backoff = ConnectBackoff.to(options.servers.map(({ host, port }) => `${host}:${port}`).join());
  }

  /** The reason why there is no connected session, or `undefined` while there is one. */
  get lastError(): Error | undefined {
    return this.#session?.lost.aborted === false ? this.#session.lastError : this.#openError;
  }

  /** The open session, which may be disconnected at the moment, or `undefined` if no session is open. */
  get live(): Session | undefined {
    return this.#session?.lost.aborted === false ? this.#session : undefined;
  }

  get isOpening(): boolean {
    return this.#opening !== undefined;
  }

  /** Resolves with a connected session, or rejects by the deadline. */
  async ready(deadline: number): Promise<Session> {
    if (this.#session?.isReady && !this.closed) return this.#session;
    const until = Math.max(reportDeadline(deadline), Math.min(deadline, monotonicNow() + 1));
    const timeoutError = () => unavailable("CONNECTION_LOSS", "timed out waiting for a session", this.lastError);
    for (;;) {
      const session = await withDeadline(() => this.#current(), until, timeoutError, { background: true });
      try {
        await session.ready(until);
        return session;
      } catch (error) {
        if (!session.lost.aborted || this.closed) throw error;
      }
    }
  }

  /** Closes the session, even if it is still being opened. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#attempt?.catch(() => {});
    await this.#session?.close();
  }

  /** Like `close`, but does not wait for a server. */
  drop(): void {
    this.#closing.abort();
    this.#session?.drop();
  }

  get closed(): boolean {
    return this.#closing.signal.aborted;
  }

  async #current(): Promise<Session> {
    if (this.closed) throw new ZooKeeperError("CLOSED", "this provider is closed", { noEffect: true });
    if (this.#session?.lost.aborted === false) return this.#session;
    this.#opening ??= this.#backoff.connect(this).finally(() => {
      this.#opening = undefined;
    });
    await this.#opening;
    return this.#current();
  }

  /** Opens a session without any backoff. `ConnectBackoff` calls this when an attempt is due. */
  connect(): Promise<void> {
    this.#attempt = this.#open();
    return this.#attempt;
  }

  async #open(): Promise<void> {
    this.triedAt = monotonicNow();
    const session = await this.#openBy(monotonicNow() + startupTimeoutMs);
    this.#session = session;
    this.#openError = undefined;
    session.onConnection((isConnected) => {
      if (!isConnected) return;
      this.#onReconnect(session);
      this.#emit({ code: "RECONNECTED", message: "reconnected to ZooKeeper and resumed the session" });
    });
    onAbort(session.lost, () => {
      const message = "the ZooKeeper session has ended, so all of its locks and queue entries are lost";
      if (!this.closed) this.#emit({ code: "SESSION_LOST", message, error: session.lost.reason });
    });
  }

  async #openBy(until: number): Promise<Session> {
    for (;;) {
      try {
        // Ignore the callers' deadlines here. With slow servers, a shorter limit would restart the login forever.
        const openUntil = monotonicNow() + Math.max(startupTimeoutMs, this.#options.timeoutMs);
        return await Session.open(this.#options, openUntil, this.#closing.signal);
      } catch (error) {
        const { cause } = error as Error;
        const authError = failedWith(error, "AUTH_FAILED") ? (error as Error) : undefined;
        this.#openError = isError(cause) ? cause : authError;
        // For the first session, these errors mean a wrong configuration. If an earlier session worked with the same
        // configuration, treat them as an outage.
        if (this.#session !== undefined && failedWith(error, "TLS_FAILED", "AUTH_FAILED")) {
          throw unavailable("CONNECTION_LOSS", "no session", this.#openError);
        }
        const mayBeStarting = this.#session === undefined && cause instanceof ClosedInHandshake;
        if (!mayBeStarting || this.closed || monotonicNow() + retryDelayMs >= until) throw error;
        await sleep(retryDelayMs, undefined, { signal: this.#closing.signal }).catch(() => {});
      }
    }
  }
}

/**
 * Returns the time at which a call should report its failure, slightly before its deadline. At the deadline itself, the
 * caller times out and would never see the reason.
 */
export function reportDeadline(deadline: number): number {
  return deadline - reportMarginMs;
}
