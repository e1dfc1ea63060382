import { LockClosedError, LockConfigError, type Signal } from "@dlock/core";
import { isRetryable, monotonicNow, defaultBackendTimeout } from "@dlock/core/adapter";
import { waitSlice } from "../../families/contract/session.js";
import { ConnectionQueue } from "../../client/connection-queue.js";
import type { Connector, Opened } from "../../client/connector.js";
import { LockSession } from "./lock-session.js";

/** The connections that locks live by, `size` at most. Whoever finds none free waits in the queue. */
export class SessionPool {
  readonly #connector: Connector;
  readonly size: number;
  readonly #strategy: string;
  readonly #sessions = new Set<LockSession>();
  readonly #queue: ConnectionQueue;
  #closed = false;

  /** `strategy` names the option in the error for a server that does not offer what it takes. */
  constructor(connector: Connector, size: number, strategy: string) {
    this.#connector = connector;
    this.size = size;
    this.#strategy = strategy;
    const message = `all ${size} connections that locks may have are taken, and others wait for one: sections that wait for a further lock while they hold one may wait for each other. The option "connections" raises their number`;
    this.#queue = new ConnectionQueue(connector.emit, message);
  }

  /** Resolves if a connection can be opened and used. `deadline`: monotonic ms. */
  async check(deadline: number): Promise<void> {
    await (await this.#open(1_000, deadline)).connection.close();
  }

  /**
   * Returns a session that other locks may live by too, and keeps a place in it for the lock of this `id`; `undefined`: none is free. Two
   * claims of one lock never share a session: both would get the lock. `idle`: ms after which the server ends the session.
   */
  share(id: string, idle: number): LockSession | undefined {
    if (this.#closed) throw new LockClosedError();
    for (const session of this.#sessions) {
      if (session.exclusive || session.idle !== idle || session.carries(id) || session.stale) continue;
      session.enter(id);
      return session;
    }
    const session = this.own(idle);
    if (session === undefined) return undefined;
    session.exclusive = false;
    session.enter(id);
    return session;
  }

  /** Returns a session for the caller alone; `undefined`: none is free. */
  own(idle: number): LockSession | undefined {
    if (this.#closed) throw new LockClosedError();
    const idlers = [...this.#sessions].filter((session) => !session.exclusive && session.empty);
    const found = idlers.find((session) => session.idle === idle && !session.stale) ?? this.#openAnother(idle);
    if (found === undefined) {
      // Sessions with another `idle` have to make room.
      for (const session of idlers) session.close();
      return undefined;
    }
    found.exclusive = true;
    return found;
  }

  /** true: somebody waits for a session. */
  get wanted(): boolean {
    return !this.#queue.isEmpty;
  }

  /**
   * Resolves with what `find` returns, as soon as that is a session. Resolves with `undefined` when the signal aborts or the deadline (monotonic ms) comes.
   * `last`: those who wait come first.
   */
  async wait(
    find: () => LockSession | undefined,
    deadline: number,
    signal: Signal,
    last = false,
  ): Promise<LockSession | undefined> {
    for (let waits = 0, since = monotonicNow(); ; waits++) {
      if (signal.aborted) {
        // It may have been served in the same moment: then the next one is.
        if (waits > 0) this.#queue.next();
        return undefined;
      }
      const found = last && waits === 0 && this.wanted ? undefined : find();
      if (found !== undefined || monotonicNow() >= deadline) return found;
      await this.#queue.wait({ since, deadline, signal, background: false });
    }
  }

  /** Takes back a session, for whoever needs one next. */
  give(session: LockSession): void {
    if (session.empty) session.release();
    this.#queue.next();
  }

  /** Refuses all further calls. The connector closes what is open. */
  close(): void {
    this.#closed = true;
    this.#queue.reject(new LockClosedError());
  }

  #openAnother(idle: number): LockSession | undefined {
    if (this.#sessions.size >= this.size) return undefined;
    if (this.alive && this.#queue.isPaused) return undefined;
    const opened = this.#open(idle, monotonicNow() + defaultBackendTimeout);
    // The server has room: others may have been kept from asking.
    opened.then(
      () => this.#queue.next(),
      // While some sessions live, claims that want another one wait in the queue, as if there were no more.
      (error: unknown) => this.alive && isRetryable(error) && this.#queue.pause(),
    );
    const session = new LockSession(opened, idle, this.#connector, () => {
      this.#sessions.delete(session);
      this.#queue.next();
    });
    this.#sessions.add(session);
    return session;
  }

  /** true: at least one session can be used. */
  get alive(): boolean {
    return [...this.#sessions].some((session) => session.used && !session.stale);
  }

  async #open(idle: number, deadline: number): Promise<Opened> {
    const opened = await this.#connector.open(deadline, { idle, lockWait: waitSlice, alone: true, holdsLocks: true });
    const { connection, dialect, version, direct } = opened;
    const oldest = this.#connector.source.family.session.oldest[dialect]?.sessions;
    if (direct && (oldest === undefined || version >= oldest.version)) return opened;
    await connection.close();
    if (direct) throw new LockConfigError("database", version, `${oldest?.name} or later`);
    throw new LockConfigError(
      "strategy",
      this.#strategy,
      "\"version\" behind a connection pooler such as pgbouncer or Pgpool-II, and on PGlite: this strategy's locks belong to a session, and the sessions there are not dlock's own. Or name the server itself",
    );
  }
}
