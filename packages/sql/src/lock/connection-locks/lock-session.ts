import { LockBackendError, type Signal } from "@dlock/core";
import { driftMargin, monotonicNow, withDeadline } from "@dlock/core/adapter";
import type { BoundStatement, Reply } from "../../families/contract/database.js";
import type { Connector, Opened } from "../../client/connector.js";

const longestUnused = 10_000;
/** A session that is still opening after this long is not worth waiting for. */
const longestOpening = 3_000;

/**
 * A connection that holds locks.
 *
 * The server ends the session after `idleTimeoutMs` without a statement, which frees its locks if this process stalls
 * or becomes unreachable. A heartbeat at every third of that time keeps it alive. The client trusts the session for
 * slightly less than the timeout, counted from when it sent the last statement that got a reply.
 */
export class LockSession {
  /** The server ends the session after this long without a statement. */
  readonly idle: number;
  readonly #connector: Connector;
  readonly #ready: Promise<Opened>;
  /** The registered locks: for each lock id, the callback to call if the session ends. */
  readonly #locks = new Map<string, (reason: unknown) => void>();
  readonly #since = monotonicNow();
  #opened: Opened | undefined;
  #over = false;
  /** Whether the server has ever been seen to accept writes. */
  #wasPrimary = false;
  #beating: Promise<unknown> | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Whether one claim needs the session to itself, because it is blocked in a wait or has a transaction open. */
  exclusive = false;

  /** `onClosed` is called once the session no longer counts against the server's connection limit. */
  constructor(opened: Promise<Opened>, idle: number, connector: Connector, ended: () => void) {
    this.#ready = opened;
    this.idle = idle;
    this.#connector = connector;
    opened.then(
      (ready) => {
        this.#opened = ready;
        const { connection } = ready;
        connection.onLost(() => {
          this.#end(connection.lost.reason);
          // The connection counts against the server's limit until the server knows that it is closed.
          void connection.destroy().then(ended);
        });
        this.#schedule();
        if (this.empty && !this.exclusive) this.release();
      },
      (error: unknown) => {
        this.#end(error);
        ended();
      },
    );
  }

  /** Whether the session is still opening and has not yet taken too long. */
  get isComing(): boolean {
    return !this.#over && this.#opened === undefined && monotonicNow() - this.#since < longestOpening;
  }

  /** Whether the session has ended, or has been idle for so long that the server may end it soon. */
  get stale(): boolean {
    return this.#over || (this.#opened !== undefined && this.certainUntil - monotonicNow() < this.idle / 2);
  }

  /** Whether no lock is registered, neither a held lock nor one that is being acquired. */
  get empty(): boolean {
    return this.#locks.size === 0;
  }

  /** The time until which the server is guaranteed to keep the session and its locks. */
  get certainUntil(): number {
    const sent = this.#opened?.connection.acknowledged ?? Number.NEGATIVE_INFINITY;
    return this.#over ? Number.NEGATIVE_INFINITY : sent + this.idle - driftMargin(this.idle);
  }

  /** Whether more than one lock is registered. */
  get isShared(): boolean {
    return this.#locks.size > 1;
  }

  carries(id: string): boolean {
    return this.#locks.has(id);
  }

  /** Registers a lock that is held or being acquired. `onLost` is called if the session ends while it is registered. */
  enter(id: string, lost: (reason: unknown) => void = () => {}): void {
    this.#locks.set(id, lost);
    this.#schedule();
  }

  leave(id: string): void {
    this.#locks.delete(id);
    if (this.empty) clearTimeout(this.#timer);
  }

  /**
   * Marks the session as unused. It is closed before the server's idle timeout, which would log an error on the server.
   */
  release(): void {
    this.exclusive = false;
    clearTimeout(this.#timer);
    if (this.#over || this.#opened === undefined) return;
    this.#timer = setTimeout(
      () => {
        if (this.empty && !this.exclusive) this.close();
      },
      Math.min(this.idle / 3, longestUnused),
    );
    this.#timer.unref();
  }

  /** Waits until the connection is open. */
  async opened(deadline: number): Promise<Opened> {
    if (this.#opened !== undefined) return this.#opened;
    const late = () =>
      new LockBackendError("no connection could be opened in time", { retryable: true, noEffect: true });
    return withDeadline(() => this.#ready, deadline, late, { background: true });
  }

  /**
   * Like `Connection.runAll`. On a shared session the deadline is extended and the signal is ignored, because
   * cancelling a statement destroys the connection and would lose the other locks.
   */
  async runAll(statements: readonly BoundStatement[], deadline: number, signal?: Signal): Promise<readonly Reply[]> {
    const { connection } = await this.#assertAlive(await this.opened(deadline));
    if (this.isShared) return connection.runAll(statements, Math.max(deadline, monotonicNow() + this.idle));
    return connection.runAll(statements, deadline, signal);
  }

  /** Like `runAll`, for a single statement. */
  async run(text: string, values: readonly unknown[], deadline: number, signal?: Signal): Promise<Reply> {
    const [reply] = await this.runAll([{ text, values }], deadline, signal);
    return reply ?? { rows: [], affected: 0 };
  }

  /**
   * Sends a heartbeat and resolves on its reply. Concurrent calls share one heartbeat. It times out only after
   * `idleTimeoutMs`, because until then a reply still proves that the session is alive.
   */
  beat(): Promise<unknown> {
    this.#beating ??= this.#ready
      .then((opened) => this.#assertAlive(opened))
      .then((opened) => this.#ask(opened))
      .finally(() => {
        this.#beating = undefined;
        this.#schedule();
      });
    return this.#beating;
  }

  /**
   * Ends the session and rejects if the server has become read-only. After a failover, the new primary may grant the
   * same locks.
   */
  async #ask({ connection }: Opened): Promise<void> {
    const { heartbeat } = this.#connector.source.family.session;
    const [role] = await connection.ask(heartbeat, monotonicNow() + this.idle);
    const [takesWrites, tookWrites] = [Number(role?.["writes"]) === 1, Number(role?.["wrote"]) === 1];
    this.#wasPrimary ||= takesWrites || tookWrites;
    if (takesWrites || !this.#wasPrimary) return;
    const replaced = new LockBackendError("the server takes no writes any more", { retryable: true });
    await connection.destroy(replaced);
    throw replaced;
  }

  /**
   * Rejects if this process was paused for so long that the server must have ended the session. This avoids sending a
   * statement that is certain to fail.
   */
  async #assertAlive(opened: Opened): Promise<Opened> {
    const { connection } = opened;
    if (monotonicNow() < connection.answered + this.idle) return opened;
    await connection.destroy();
    throw new LockBackendError("the session was idle for too long", { retryable: true, noEffect: true });
  }

  /** Whether the connection was ever open, so that statements may have run on it. */
  get used(): boolean {
    return this.#opened !== undefined;
  }

  /** Ends the session immediately, which drops its locks. */
  destroy(): void {
    this.#end(new Error("the session was abandoned"));
    this.#ready.then(({ connection }) => connection.destroy()).catch(() => {});
  }

  /** Ends the session, and resolves when the server confirms that the session and its locks are gone. */
  async confirmEnd(): Promise<void> {
    this.destroy();
    if (this.#opened !== undefined) await this.#connector.end(this.#opened.id);
  }

  /** Closes the session gracefully. It must hold no locks. */
  close(): void {
    this.#end(new Error("the connection was closed"));
    this.#ready.then(({ connection }) => connection.close()).catch(() => {});
  }

  #end(reason: unknown): void {
    if (this.#over) return;
    this.#over = true;
    clearTimeout(this.#timer);
    for (const tell of this.#locks.values()) tell(reason);
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    if (this.empty || this.#over || this.#opened === undefined) return;
    const next = this.#opened.connection.acknowledged + this.idle / 3 - monotonicNow();
    const beat = () => {
      // Errors can be ignored here: a claim that needs the outcome calls `heartbeat` itself.
      this.beat().catch(() => {});
    };
    this.#timer = setTimeout(beat, Math.min(Math.max(next, 1), 2 ** 31 - 1));
    this.#timer.unref();
  }
}
