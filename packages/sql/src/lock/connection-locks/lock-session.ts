import { LockBackendError, type Signal } from "@dlock/core";
import { driftMargin, monotonicNow, withDeadline } from "@dlock/core/adapter";
import type { BoundStatement, Reply } from "../../families/contract/database.js";
import type { Connector, Opened } from "../../client/connector.js";

/** ms that an unused session stays open at most. */
const longestUnused = 10_000;
/** ms after which a session that is still being opened is not worth waiting for. */
const longestOpening = 3_000;

/**
 * A connection that locks live by. The server ends it when it was idle for `idle` ms, so that its locks go when this
 * process stands still or is out of reach; a heartbeat every third of that keeps it. By this process's clock it is
 * certain for a bit less, counted from before the last statement was sent that was answered.
 */
export class LockSession {
  /** ms without a statement after which the server ends the session. */
  readonly idle: number;
  readonly #connector: Connector;
  readonly #ready: Promise<Opened>;
  /** The function to call when a lock is lost, by the id of the lock. */
  readonly #locks = new Map<string, (reason: unknown) => void>();
  readonly #since = monotonicNow();
  #opened: Opened | undefined;
  #over = false;
  /** true: its server has taken writes. */
  #wasPrimary = false;
  #beating: Promise<unknown> | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** true: one claim needs it alone, since it waits on it or has a transaction open in it. */
  exclusive = false;

  /** `ended` is called when the server has room for another connection. */
  constructor(opened: Promise<Opened>, idle: number, connector: Connector, ended: () => void) {
    this.#ready = opened;
    this.idle = idle;
    this.#connector = connector;
    opened.then(
      (ready) => {
        const { connection } = (this.#opened = ready);
        connection.onLost(() => {
          this.#end(connection.lost.reason);
          // The server has one connection more until it was told.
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

  /** true: it is being opened, and that may still come to something. */
  get isComing(): boolean {
    return !this.#over && this.#opened === undefined && monotonicNow() - this.#since < longestOpening;
  }

  /** true: it has ended, or is so long unused that it may end at any moment. */
  get stale(): boolean {
    return this.#over || (this.#opened !== undefined && this.certainUntil - monotonicNow() < this.idle / 2);
  }

  /** true: no lock lives by it, and none has a place in it. */
  get empty(): boolean {
    return this.#locks.size === 0;
  }

  /** Monotonic ms up to which the server certainly keeps it and its locks. */
  get certainUntil(): number {
    const sent = this.#opened?.connection.acknowledged ?? Number.NEGATIVE_INFINITY;
    return this.#over ? Number.NEGATIVE_INFINITY : sent + this.idle - driftMargin(this.idle);
  }

  /** true: several locks live by it, or have a place in it. */
  get isShared(): boolean {
    return this.#locks.size > 1;
  }

  /** Returns true if the lock of this id lives by it, or has a place in it. */
  carries(id: string): boolean {
    return this.#locks.has(id);
  }

  /** Keeps a place for a lock; `lost` is called when the session ends before it was left. */
  enter(id: string, lost: (reason: unknown) => void = () => {}): void {
    this.#locks.set(id, lost);
    this.#schedule();
  }

  /** Gives up the place of a lock. */
  leave(id: string): void {
    this.#locks.delete(id);
    if (this.empty) clearTimeout(this.#timer);
  }

  /** To be called when nobody needs it now. It is closed before the server would end it, which is an error in the log of the server. */
  release(): void {
    this.exclusive = false;
    clearTimeout(this.#timer);
    if (this.#over || this.#opened === undefined) return;
    this.#timer = setTimeout(
      () => this.empty && !this.exclusive && this.close(),
      Math.min(this.idle / 3, longestUnused),
    );
    this.#timer.unref();
  }

  /** Resolves with the connection when it is open. `deadline`: monotonic ms. */
  async opened(deadline: number): Promise<Opened> {
    if (this.#opened !== undefined) return this.#opened;
    const late = () => new LockBackendError("no connection was open in time", { retryable: true, noEffect: true });
    return withDeadline(() => this.#ready, deadline, late, { background: true });
  }

  /**
   * Runs statements, as `Connection.runAll` does. Where other locks live by this session they are not cut off at the deadline: the locks would
   * go with it.
   */
  async runAll(statements: readonly BoundStatement[], deadline: number, signal?: Signal): Promise<readonly Reply[]> {
    const { connection } = await this.#assertAlive(await this.opened(deadline));
    if (this.isShared) return connection.runAll(statements, Math.max(deadline, monotonicNow() + this.idle));
    return connection.runAll(statements, deadline, signal);
  }

  /** Runs one statement, as `runAll` does. */
  async run(text: string, values: readonly unknown[], deadline: number, signal?: Signal): Promise<Reply> {
    const [reply] = await this.runAll([{ text, values }], deadline, signal);
    return reply ?? { rows: [], affected: 0 };
  }

  /**
   * Resolves when the server has answered a heartbeat. There is one at a time, which is not cut off while its answer could still prove
   * something.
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

  /** Rejects, and ends the session, if another server has taken the place of this one: it may grant the same locks. */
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
   * Rejects if the server must have ended the session, because this process was stopped for so long: nothing is sent that the server would
   * have to refuse.
   */
  async #assertAlive(opened: Opened): Promise<Opened> {
    const { connection } = opened;
    if (monotonicNow() < connection.answered + this.idle) return opened;
    await connection.destroy();
    throw new LockBackendError("the session was idle for too long", { retryable: true, noEffect: true });
  }

  /** true: it was opened, so that something may have been done on it. */
  get used(): boolean {
    return this.#opened !== undefined;
  }

  /** Ends it at once, with its locks. */
  destroy(): void {
    this.#end(new Error("it was given up"));
    this.#ready.then(({ connection }) => connection.destroy()).catch(() => {});
  }

  /** Ends it, and resolves when the server says that it is over, with all its locks. */
  async confirmEnd(): Promise<void> {
    this.destroy();
    if (this.#opened !== undefined) await this.#connector.end(this.#opened.id);
  }

  /** Closes it in good order, when no lock lives by it. */
  close(): void {
    this.#end(new Error("it was closed"));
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
    // Whoever needs to know the outcome calls `beat` too.
    const beat = () => void this.beat().catch(() => {});
    this.#timer = setTimeout(beat, Math.min(Math.max(next, 1), 2 ** 31 - 1));
    this.#timer.unref();
  }
}
