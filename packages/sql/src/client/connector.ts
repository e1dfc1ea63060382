import { LockBackendError, LockClosedError, LockConfigError, LockError } from "@dlock/core";
import {
  ConnectBackoff,
  isError,
  monotonicNow,
  onAbort,
  type ProviderContext,
  withDeadline,
} from "@dlock/core/adapter";
import type { DriverConnection } from "../families/contract/driver/driver-connection.js";
import type { ServerVersion, SessionId, SessionIdentity, SessionSettings } from "../families/contract/session.js";
import type { Strategy } from "../families/contract/strategy.js";
import { Connection } from "./connection.js";
import { logIn } from "./log-in.js";
import { haveOwnSessions } from "./own-sessions.js";
import { serverFailure } from "./server-failure.js";
import type { ServerSource } from "./server-source.js";
import { SessionTerminator } from "./session-terminator.js";

/** ms without a refused write after which the next one is reported again. */
const quiet = 60_000;

/** A connection and what it leads to. */
export interface Opened extends ServerVersion {
  readonly connection: Connection;
  /** false: a pooler stands between. Hardly anything was set in its session then, which may be anybody's. */
  readonly direct: boolean;
  /** true: the application's `afterCreate` or `onConnect`, if any, has run in the session. */
  readonly isPrepared: boolean;
  /** The session, so that it can be ended from another one. */
  readonly id: SessionId;
}

/** Opens connections to one server. An attempt has one deadline; when it fails, its signal `failed` destroys whatever it has opened. */
export class Connector {
  readonly source: ServerSource;
  /** Reports what people should know about the connections. */
  readonly emit: ProviderContext["emit"];
  readonly #strategy: Strategy | undefined;
  readonly #open = new Set<Connection>();
  readonly #terminator: SessionTerminator;
  readonly #backoff: ConnectBackoff;
  /** Monotonic ms of the last attempt to connect; 0: there was none. */
  #triedAt = 0;
  /** Monotonic ms at which the server refused a write last. */
  #refusedAt = Number.NEGATIVE_INFINITY;
  /** true: a connection was of use, so that the configuration has proved good. */
  #isProven = false;
  #hasInspected = false;
  #ownSessions: boolean | undefined;
  #hasHiddenPooler: boolean | undefined;
  /** What a connection leads to, once a pooler was found in between. */
  #pooled: Omit<Opened, "connection"> | undefined;
  #closed = false;

  /** With `strategy`, it also reports what the kind of server means for locks of that strategy. */
  constructor(source: ServerSource, emit: ProviderContext["emit"] = () => {}, strategy?: Strategy) {
    this.source = source;
    this.emit = emit;
    this.#strategy = strategy;
    this.#backoff = ConnectBackoff.to(source.address);
    const dial = async (failed: AbortSignal) => (await this.#dial(failed)).connection;
    // Sessions may have to be ended after the connector was closed.
    const connect = (deadline: number) => this.#afterBackoff(deadline, dial, () => false);
    this.#terminator = new SessionTerminator(source.family.session, connect);
  }

  get closed(): boolean {
    return this.#closed;
  }

  /**
   * Resolves with a new connection. After a failure it pauses for up to two seconds; the attempt ends at `deadline` (monotonic ms). Rejects
   * with an error of dlock: nothing is left open.
   */
  open(deadline: number, settings: SessionSettings = {}): Promise<Opened> {
    const attempt = (failed: AbortSignal) => this.#attempt(settings, failed);
    return this.#afterBackoff(deadline, attempt, () => this.#closed);
  }

  /** Resolves when the server says that the session is over: whatever it held is free. */
  end(id: SessionId): Promise<void> {
    return this.#terminator.end(id);
  }

  /** Ends every connection it opened. */
  async close(): Promise<void> {
    this.#closed = true;
    await Promise.all([...this.#open].map((connection) => connection.close()));
  }

  /** Makes an attempt when the backoff of the address lets it try. */
  async #afterBackoff<Made>(
    deadline: number,
    attempt: (failed: AbortSignal) => Promise<Made>,
    isClosed: () => boolean,
  ): Promise<Made> {
    let made: Made | undefined;
    const client = {
      triedAt: this.#triedAt,
      get closed() {
        return isClosed();
      },
      connect: async () => void (made = await this.#until(deadline, attempt)),
    };
    // While another connection is open the server is there, if slow: no pause between attempts.
    await (this.#open.size > 0 ? client.connect() : this.#backoff.connect(client));
    if (made === undefined) throw new LockClosedError();
    return made;
  }

  async #until<Made>(deadline: number, attempt: (failed: AbortSignal) => Promise<Made>): Promise<Made> {
    const { value } = this.source;
    const failed = new AbortController();
    const unsent = { retryable: true, noEffect: true };
    const silent = () => new LockBackendError(`${value} did not answer in time`, unsent);
    this.#triedAt = monotonicNow();
    try {
      return await withDeadline(() => attempt(failed.signal), deadline, silent, { background: true });
    } catch (error) {
      failed.abort(error);
      const failure = serverFailure(error, value, true);
      if (!this.#isProven || !(failure instanceof LockConfigError)) throw failure;
      // What is refused to whoever was let in before, somebody may mend: a password that is being changed, a database that is being restored.
      throw new LockBackendError(`${value} cannot be reached: ${failure.message}`, { ...unsent, cause: failure });
    }
  }

  async #attempt(settings: SessionSettings, failed: AbortSignal): Promise<Opened> {
    if (this.#closed) throw new LockClosedError();
    const { connection, driver } = await this.#dial(failed);
    this.#open.add(connection);
    connection.onLost(() => this.#open.delete(connection));
    const opened = await this.#setUp(connection, driver, settings, failed);
    await this.#inspect(connection);
    if (this.#closed) throw new LockClosedError();
    this.#isProven = true;
    return opened;
  }

  /** Resolves with a connection that the server has let in, and the driver's own below it. `name`: PostgreSQL: that of the session. */
  async #dial(failed: AbortSignal, name?: string): Promise<{ connection: Connection; driver: DriverConnection }> {
    const { family, driver: module, value, checksHost } = this.source;
    try {
      const settings = await this.source.settings();
      failed.throwIfAborted();
      const driver = family.driver.open(module, settings, checksHost, name);
      await logIn(driver, !this.#isProven, failed);
      const connection = new Connection(driver, value, () => this.#writeRefused());
      onAbort(failed, () => void connection.destroy(failed.reason));
      return { connection, driver };
    } catch (error) {
      if (!isError(error) || error instanceof LockError) throw error;
      throw family.driver.refusalOf(error, value) ?? error;
    }
  }

  /** Finds out what the connection leads to, and sets what has to be set in the session. */
  async #setUp(
    connection: Connection,
    driver: DriverConnection,
    settings: SessionSettings,
    failed: AbortSignal,
  ): Promise<Opened> {
    // Each question would wait for a session of the pooler, as whoever opens a connection does already.
    if (this.#pooled !== undefined && settings.alone !== true) return { connection, ...this.#pooled };
    const { session } = this.source.family;
    const identity = await session.identify((sql) => connection.ask(sql));
    const { id, dialect, version } = identity;
    const server = { dialect, version };
    const direct = await this.#isDirect(identity, connection, driver, settings, failed);
    if (identity.isShared) driver.sendAsText?.();
    // On PGlite, the application has set the same in the one session already, and its search path decides where the table is.
    const isPrepared = direct || !session.isLentByPoolers || identity.isShared === true;
    if (isPrepared) await this.source.prepare?.(driver.raw);
    if (direct) {
      driver.cancelBy?.(() => this.end(id));
      driver.prepareByName?.();
      await connection.ask(session.set(settings, server));
      for (const sql of session.attempt(server)) {
        // Not every platform offers it.
        await connection.ask(sql).catch((error: unknown) => {
          if (connection.lost.aborted) throw error;
        });
      }
    } else for (const sql of session.proxied) await connection.ask(sql);
    const found = { ...server, direct, isPrepared, id };
    if (!isPrepared) this.#pooled = found;
    return { connection, ...found };
  }

  /** Resolves with true if the session is dlock's own, as far as `settings` need it to be. */
  async #isDirect(
    { id, client, isShared }: SessionIdentity,
    connection: Connection,
    driver: DriverConnection,
    { alone, holdsLocks }: SessionSettings,
    failed: AbortSignal,
  ): Promise<boolean> {
    if (isShared) return false;
    // A server that sees this very socket has nothing in front of it, and its log is spared the error of the probe.
    if (holdsLocks && client !== driver.localAddress) {
      const { session } = this.source.family;
      this.#hasHiddenPooler ??= await session.hasHiddenPooler?.((sql) => connection.ask(sql));
      if (this.#hasHiddenPooler) return false;
    }
    return id.backend === String(driver.backend) || (alone === true && (await this.#haveOwnSessions(failed)));
  }

  /** Resolves with true if no other client gets the sessions of these connections, although their numbers say so. */
  async #haveOwnSessions(failed: AbortSignal): Promise<boolean> {
    const { nameAtStart } = this.source.family.session;
    if (nameAtStart === undefined) return false;
    const connect = async (name: string) => (await this.#dial(failed, name)).connection;
    return (this.#ownSessions ??= await haveOwnSessions(connect, nameAtStart));
  }

  /** Reports on the first connection what people should know about the server: whoever only connects would not learn it. */
  async #inspect(connection: Connection): Promise<void> {
    if (this.#hasInspected) return;
    this.#hasInspected = true;
    const { family } = this.source;
    const [role] = await connection.ask(family.session.heartbeat);
    if (Number(role?.["writes"]) === 0) this.#writeRefused();
    const notice = this.#strategy && (await family.inspect?.((sql) => connection.ask(sql), this.#strategy));
    if (notice !== undefined) this.emit(notice);
  }

  /** Reports that the server takes no writes: once, until it has refused none for a while. */
  #writeRefused(): void {
    const isNew = monotonicNow() - this.#refusedAt > quiet;
    this.#refusedAt = monotonicNow();
    if (!isNew) return;
    const message = `${this.source.value} takes no writes: it is a standby, or somebody has set the server or its database read-only. Nobody gets a lock there, and those that are held end at their ttl`;
    this.emit({ code: "READ_ONLY", message });
  }
}
