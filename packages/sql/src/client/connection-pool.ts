import { type Signal } from "@dlock/core";
import { DeadlineTimer, isRetryable, monotonicNow } from "@dlock/core/adapter";
import type { BoundStatement, CallLimits } from "../families/contract/database.js";
import { ConnectionQueue, unserved } from "./connection-queue.js";
import type { Connector, Opened } from "./connector.js";

/** Opening a connection and warming it up may each take this long, even if the caller's deadline is earlier. */
const openTimeout = 5_000;
/**
 * A connection that is lost after this long without a reply suggests that the idle ones are dead too. A shorter time
 * would force a server that is merely busy to accept new connections.
 */
const longSilence = 2_500;
/** How long a renewal waits for an ordinary connection before it uses the reserved one. */
const renewalPatience = 250;
/** Idle connections are closed after this time, because servers have few and other processes may be waiting for one. */
const idleTimeout = 30_000;

/**
 * A pool of at most `size` connections, plus one that is reserved for renewals, because a late renewal loses a lock.
 * When all connections are in use, callers wait in a queue in which renewals go first.
 */
export class ConnectionPool {
  /** No-op statements that each connection runs once, for drivers that prepare a statement on its first use. */
  warmUp: readonly BoundStatement[] | undefined;
  readonly #connector: Connector;
  readonly #size: number;
  readonly #queue: ConnectionQueue;
  readonly #warmUpFailed: (error: unknown) => void;
  /** A stack: the most recently used connection is last. */
  #idle: { readonly opened: Opened; readonly since: number }[] = [];
  /** The connections in use. For a renewal, `timer` marks the connection as slow. */
  readonly #lent = new Map<Opened, { readonly since: number; readonly timer: DeadlineTimer | undefined }>();
  /**
   * Connections whose renewal is overdue. They do not count towards `size`, or dead connections would starve other
   * calls.
   */
  readonly #slow = new Set<Opened>();
  readonly #warming = new WeakMap<Opened, Promise<unknown>>();
  readonly #tidying = new DeadlineTimer(() => this.#tidy(), { background: true });
  /** The number of connections that are open or still opening. */
  #count = 0;
  #coming = 0;

  /** `onWarmUpError` receives the errors of the warm-up statements, which no caller sees. */
  constructor(connector: Connector, size: number, warmUpFailed: (error: unknown) => void = () => {}) {
    this.#warmUpFailed = warmUpFailed;
    this.#connector = connector;
    this.#size = size;
    const message = `statements are waiting for one of ${size} connections, because the server is slow or accepts no more connections. Check the server's load, or raise the "connections" option`;
    this.#queue = new ConnectionQueue(connector.emit, message);
  }

  /** Resolves with a connection that the caller must release. Rejects with a dlock error that has `noEffect`. */
  async take({ deadline, signal, atOnce = false, slowFrom }: CallLimits): Promise<Opened> {
    const urgent = slowFrom !== undefined;
    const since = monotonicNow();
    const reserveFrom = urgent ? Math.min(slowFrom, since + (atOnce ? 0 : renewalPatience)) : Number.POSITIVE_INFINITY;
    for (let hasAsked = false; ;) {
      if (signal?.aborted) throw unserved("the call was aborted");
      const idle = urgent || !this.#isOnlyReserveLeft ? this.#idle.pop() : undefined;
      if (idle !== undefined) return this.#lend(idle.opened, slowFrom);
      const hasReserve = monotonicNow() >= reserveFrom;
      // The backoff after a refused connection can outlast a lease, so a renewal ignores it for one attempt.
      const mayAsk = !this.#hasEnough || (hasReserve && !hasAsked && this.#coming === 0);
      const isRoom = this.#count - this.#slow.size < this.#size + Number(hasReserve) && mayAsk;
      if (atOnce) {
        if (isRoom) this.#keep(this.#open(deadline));
        throw unserved("no connection is available right now");
      }
      if (isRoom) {
        hasAsked = hasReserve;
        const opened = await this.#openAnother(urgent, deadline, signal);
        if (opened === undefined) continue;
        if (urgent || !this.#isOnlyReserveLeft) return this.#lend(opened, slowFrom);
        this.give(opened);
      } else {
        if (monotonicNow() >= deadline)
          throw unserved(`all ${this.#size} connections stayed in use until the deadline`);
        const until = hasReserve ? deadline : Math.min(deadline, reserveFrom);
        await this.#queue.wait({ urgent, since, deadline: until, signal, background: true });
      }
    }
  }

  /** Returns a connection to the pool. It must have no open transaction, lock or changed setting. */
  give(opened: Opened): void {
    const now = monotonicNow();
    const { since = now, timer } = this.#lent.get(opened) ?? {};
    timer?.clear();
    this.#lent.delete(opened);
    this.#slow.delete(opened);
    const isSurplus = this.#count - this.#coming - this.#slow.size > this.#size + 1;
    if (opened.connection.lost.aborted) {
      // If the server's host has vanished, the idle connections are dead too, and each would make another call time
      // out.
      const isSilent = now - since > longSilence && this.#idle.every((one) => one.opened.connection.answered <= since);
      if (isSilent) this.#closeIdle(this.#idle.length);
    } else if (isSurplus && this.#idle.length > 0 && this.#queue.isEmpty) {
      void opened.connection.close();
    } else {
      this.#warm(opened);
      this.#idle.push({ opened, since: now });
      if (this.#idle.length > 1) this.#tidy();
    }
    // Wake only a call that can use the connection. Any other call would lose its position in the queue.
    this.#queue.next({ onlyUrgent: this.#isOnlyReserveLeft });
  }

  get #isOnlyReserveLeft(): boolean {
    return this.#lent.size - this.#slow.size >= this.#size;
  }

  get #isAlive(): boolean {
    return this.#count - this.#coming > this.#slow.size;
  }

  /** The server recently refused another connection, so the pool makes do with the open ones. */
  get #hasEnough(): boolean {
    return this.#isAlive && this.#queue.isPaused;
  }

  #lend(opened: Opened, slowFrom: number | undefined): Opened {
    let timer: DeadlineTimer | undefined;
    if (slowFrom !== undefined) {
      timer = new DeadlineTimer(() => this.#replace(opened), { background: true });
      timer.set(slowFrom);
    }
    this.#lent.set(opened, { since: monotonicNow(), timer });
    return opened;
  }

  /** Stops counting a slow connection, so that a replacement can be opened. Only one pool's worth is replaced. */
  #replace(opened: Opened): void {
    if (this.#slow.size > this.#size) return;
    this.#slow.add(opened);
    this.#queue.next();
  }

  /**
   * Opens a connection for the caller. Resolves with `undefined` if the caller should check the pool again, because the
   * server refused the connection or another one was released first: connecting takes more round trips than a
   * statement.
   */
  async #openAnother(urgent: boolean, deadline: number, signal?: Signal): Promise<Opened | undefined> {
    const done = new AbortController();
    const opening = this.#open(deadline).finally(() => done.abort());
    await this.#queue.wait({ urgent, deadline, signal, opened: done.signal, background: true });
    if (done.signal.aborted) {
      return opening.catch((error: unknown) => {
        if (this.#hasEnough) return undefined;
        throw error;
      });
    }
    this.#keep(opening);
    if (monotonicNow() >= deadline) throw unserved(`${this.#connector.source.value} did not answer in time`);
    return undefined;
  }

  /** Adds the connection to the pool for the next caller, once it is open. */
  #keep(opening: Promise<Opened>): void {
    const keep = async (opened: Opened) => {
      // The connection cannot run another statement until its warm-up has finished.
      await this.#warming.get(opened);
      this.give(opened);
    };
    opening.then(keep, () => {});
  }

  async #open(deadline: number): Promise<Opened> {
    this.#count += 1;
    this.#coming += 1;
    try {
      const opened = await this.#connector.open(Math.max(deadline, monotonicNow() + openTimeout));
      this.#warm(opened);
      opened.connection.onLost(() => this.#forget(opened));
      this.#coming -= 1;
      return opened;
    } catch (error) {
      this.#count -= 1;
      this.#coming -= 1;
      this.#refused(error);
      throw error;
    }
  }

  #warm(opened: Opened): void {
    if (this.warmUp === undefined || this.#warming.has(opened)) return;
    const deadline = monotonicNow() + openTimeout;
    const runs = this.warmUp.map((one) => opened.connection.runAll([one], deadline).catch(this.#warmUpFailed));
    this.#warming.set(opened, Promise.all(runs));
  }

  #forget(opened: Opened): void {
    this.#idle = this.#idle.filter((one) => one.opened !== opened);
    // The connection counts against the server's limit until the server knows that it is closed.
    void opened.connection.destroy().then(() => {
      this.#count -= 1;
      this.#queue.next();
    });
  }

  /**
   * As long as one connection works, a refusal only means that the pool cannot grow, so the queued calls keep waiting.
   */
  #refused(error: unknown): void {
    if (this.#isAlive) {
      if (isRetryable(error)) this.#queue.pause();
      this.#queue.next();
    } else if (this.#coming === 0) {
      this.#queue.reject(error);
    }
  }

  /** Closes the connections that have been idle for too long, but always keeps one. */
  #tidy(): void {
    const [oldest, other] = this.#idle;
    if (oldest === undefined || other === undefined) return;
    if (monotonicNow() < oldest.since + idleTimeout) return this.#tidying.set(oldest.since + idleTimeout);
    this.#closeIdle(1);
    this.#tidy();
  }

  #closeIdle(count: number): void {
    for (const { opened } of this.#idle.splice(0, count)) void opened.connection.close();
  }
}
