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

/** ms for which a session is opened again after servers broke off: they may be starting. */
const startTimeout = 10_000;
/** ms between two attempts to open a session. */
const retryDelay = 200;
/** ms before its deadline at which a call reports its failure. */
const reportMargin = 20;

/**
 * A session that many claims of a provider use. It is opened when it is first needed, and again after it was lost. Its timeout is the ttl of
 * all of them: another ttl would need another session, and so another connection.
 */
export class SharedSession {
  /** Monotonic ms of the last attempt to open a session; 0 if there was none. `ConnectBackoff` reads it. */
  triedAt = 0;
  readonly #backoff: ConnectBackoff;
  readonly #options: SessionOptions;
  readonly #emit: ProviderContext["emit"];
  readonly #reconnected: (session: Session) => void;
  #session: Session | undefined;
  #opening: Promise<void> | undefined;
  #attempt: Promise<void> | undefined;
  /** The reason why there is no session yet. */
  #openError: Error | undefined;
  readonly #closing = new AbortController();

  /** `reconnected` is called with a session that goes on, before anybody else can use its new connection. */
  constructor(options: SessionOptions, emit: ProviderContext["emit"], reconnected: (session: Session) => void) {
    this.#options = options;
    this.#emit = emit;
    this.#reconnected = reconnected;
    this.#backoff = ConnectBackoff.to(options.servers.map(({ host, port }) => `${host}:${port}`).join());
  }

  /** The reason why there is no connected session; `undefined` while there is one. */
  get lastError(): Error | undefined {
    return this.#session?.lost.aborted === false ? this.#session.lastError : this.#openError;
  }

  /** The session, connected or not; `undefined` if none is open. */
  get live(): Session | undefined {
    return this.#session?.lost.aborted === false ? this.#session : undefined;
  }

  get isOpening(): boolean {
    return this.#opening !== undefined;
  }

  /** Resolves with a connected session. Rejects by the deadline (monotonic ms). */
  async ready(deadline: number): Promise<Session> {
    if (this.#session?.isReady && !this.closed) return this.#session;
    const until = Math.max(reportDeadline(deadline), Math.min(deadline, monotonicNow() + 1));
    const late = () => unavailable("CONNECTION_LOSS", "no session in time", this.lastError);
    for (;;) {
      const session = await withDeadline(() => this.#current(), until, late, { background: true });
      try {
        await session.ready(until);
        return session;
      } catch (error) {
        if (!session.lost.aborted || this.closed) throw error;
      }
    }
  }

  /** Ends the session, also one that is being opened. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#attempt?.catch(() => {});
    await this.#session?.close();
  }

  get closed(): boolean {
    return this.#closing.signal.aborted;
  }

  async #current(): Promise<Session> {
    if (this.closed) throw new ZooKeeperError("CLOSED", "this provider is closed", { noEffect: true });
    if (this.#session?.lost.aborted === false) return this.#session;
    this.#opening ??= this.#backoff.connect(this).finally(() => (this.#opening = undefined));
    await this.#opening;
    return this.#current();
  }

  /** Opens a session at once. `ConnectBackoff` calls it when an attempt is due. */
  connect(): Promise<void> {
    this.#attempt = this.#open();
    return this.#attempt;
  }

  async #open(): Promise<void> {
    this.triedAt = monotonicNow();
    const session = await this.#openBy(monotonicNow() + startTimeout);
    this.#session = session;
    this.#openError = undefined;
    session.onConnection((connected) => {
      if (!connected) return;
      this.#reconnected(session);
      this.#emit({ code: "RECONNECTED", message: "connected to ZooKeeper again, in the same session" });
    });
    onAbort(session.lost, () => {
      const message = "the ZooKeeper session is over, and every hold and place in a queue with it";
      if (!this.closed) this.#emit({ code: "SESSION_LOST", message, error: session.lost.reason });
    });
  }

  async #openBy(until: number): Promise<Session> {
    for (;;) {
      try {
        // However long its callers wait: slow servers need that long, and would otherwise begin again and again.
        const openUntil = monotonicNow() + Math.max(startTimeout, this.#options.timeout);
        return await Session.open(this.#options, openUntil, this.#closing.signal);
      } catch (error) {
        const { cause } = error as Error;
        const refused = failedWith(error, "AUTH_FAILED") ? (error as Error) : undefined;
        this.#openError = isError(cause) ? cause : refused;
        // A mistake in the configuration if it is the first session. After an earlier session it is an outage: the configuration has worked.
        if (this.#session !== undefined && failedWith(error, "TLS_FAILED", "AUTH_FAILED")) {
          throw unavailable("CONNECTION_LOSS", "no session", this.#openError);
        }
        const mayBeStarting = this.#session === undefined && cause instanceof ClosedInHandshake;
        if (!mayBeStarting || this.closed || monotonicNow() + retryDelay >= until) throw error;
        await sleep(retryDelay, undefined, { signal: this.#closing.signal }).catch(() => {});
      }
    }
  }
}

/**
 * Returns the monotonic ms at which a call that ends at the deadline has to report its failure. At the deadline itself its caller
 * gives up, and would not learn the reason any more.
 */
export function reportDeadline(deadline: number): number {
  return deadline - reportMargin;
}
