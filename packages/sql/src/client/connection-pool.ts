import { type Signal } from "@dlock/core";
import { DeadlineTimer, isRetryable, monotonicNow } from "@dlock/core/adapter";
import type { BoundStatement, CallLimits } from "../families/contract/database.js";
import { ConnectionQueue, unserved } from "./connection-queue.js";
import type { Connector, Opened } from "./connector.js";

/** ms that opening a connection, and warming it up, may take, however soon whoever asked for it gives up. */
const openTimeout = 5_000;
/** ms without an answer after which a connection that was given up casts doubt on the others. A busy server must not have to open new ones. */
const longSilence = 2_500;
/** ms after which a renewal gets the reserved connection where others keep all. */
const renewalPatience = 250;
/** ms after which a connection that nobody needed is closed: servers have few, and other processes may wait for one. */
const idleTimeout = 30_000;

/**
 * At most `size` connections, reused while they are good, and one more that is reserved for renewals: holds depend on them. Whoever comes when
 * all are taken waits in the queue, renewals first.
 */
export class ConnectionPool {
  /** Statements without effect that each connection runs once, where the driver prepares a statement on its first use. */
  warmUp: readonly BoundStatement[] | undefined;
  readonly #connector: Connector;
  readonly #size: number;
  readonly #queue: ConnectionQueue;
  readonly #warmUpFailed: (error: unknown) => void;
  /** The one that was used last is at the end. `since`: monotonic ms. */
  #idle: { readonly opened: Opened; readonly since: number }[] = [];
  /** `since`: monotonic ms. `timer`: makes it one of the slow ones. */
  readonly #lent = new Map<Opened, { readonly since: number; readonly timer: DeadlineTimer | undefined }>();
  /** Lent to renewals that are not answered in time. They do not count: a link that is dead must not take the connections from those who need one. */
  readonly #slow = new Set<Opened>();
  readonly #warming = new WeakMap<Opened, Promise<unknown>>();
  readonly #tidying = new DeadlineTimer(() => this.#tidy(), { background: true });
  /** Connections that are open or being opened. */
  #count = 0;
  /** Connections that are being opened. */
  #coming = 0;

  /** `warmUpFailed` gets the errors of `warmUp`, which no caller sees. */
  constructor(connector: Connector, size: number, warmUpFailed: (error: unknown) => void = () => {}) {
    this.#warmUpFailed = warmUpFailed;
    this.#connector = connector;
    this.#size = size;
    const message = `statements wait for one of ${size} connections: the server answers slowly, or gives no more of them`;
    this.#queue = new ConnectionQueue(connector.emit, message);
  }

  /** Resolves with a connection that has to be given back. Rejects with an error of dlock that says `noEffect`. */
  async take({ deadline, signal, atOnce = false, slowFrom }: CallLimits): Promise<Opened> {
    const urgent = slowFrom !== undefined;
    const since = monotonicNow();
    const reserveFrom = urgent ? Math.min(slowFrom, since + (atOnce ? 0 : renewalPatience)) : Number.POSITIVE_INFINITY;
    for (let hasAsked = false; ;) {
      if (signal?.aborted) throw unserved("the call was given up");
      const idle = urgent || !this.#isOnlyReserveLeft ? this.#idle.pop() : undefined;
      if (idle !== undefined) return this.#lend(idle.opened, slowFrom);
      const hasReserve = monotonicNow() >= reserveFrom;
      // The pause after a refusal may outlast a hold, so a renewal asks once all the same.
      const mayAsk = !this.#hasEnough || (hasReserve && !hasAsked && this.#coming === 0);
      const isRoom = this.#count - this.#slow.size < this.#size + Number(hasReserve) && mayAsk;
      if (atOnce) {
        if (isRoom) this.#keep(this.#open(deadline));
        throw unserved("no connection is free at present");
      }
      if (isRoom) {
        hasAsked = hasReserve;
        const opened = await this.#openAnother(urgent, deadline, signal);
        if (opened === undefined) continue;
        if (urgent || !this.#isOnlyReserveLeft) return this.#lend(opened, slowFrom);
        this.give(opened);
      } else {
        if (monotonicNow() >= deadline) throw unserved(`all ${this.#size} connections were taken until the deadline`);
        const until = hasReserve ? deadline : Math.min(deadline, reserveFrom);
        await this.#queue.wait({ urgent, since, deadline: until, signal, background: true });
      }
    }
  }

  /** Takes back a connection, which has to come as it was lent: without a transaction, lock or setting. */
  give(opened: Opened): void {
    const now = monotonicNow();
    const { since = now, timer } = this.#lent.get(opened) ?? {};
    timer?.clear();
    this.#lent.delete(opened);
    this.#slow.delete(opened);
    const isSurplus = this.#count - this.#coming - this.#slow.size > this.#size + 1;
    if (opened.connection.lost.aborted) {
      // If the machine of the server has vanished, the others are as dead, and each would cost another call its time.
      const isSilent = now - since > longSilence && this.#idle.every((one) => one.opened.connection.answered <= since);
      if (isSilent) this.#closeIdle(this.#idle.length);
    } else if (isSurplus && this.#idle.length > 0 && this.#queue.isEmpty) void opened.connection.close();
    else {
      this.#warm(opened);
      if (this.#idle.push({ opened, since: now }) > 1) this.#tidy();
    }
    // A call that is woken in vain loses its place.
    this.#queue.next({ onlyUrgent: this.#isOnlyReserveLeft });
  }

  get #isOnlyReserveLeft(): boolean {
    return this.#lent.size - this.#slow.size >= this.#size;
  }

  /** true: there is a connection that answers. */
  get #isAlive(): boolean {
    return this.#count - this.#coming > this.#slow.size;
  }

  /** true: the few connections that there are have to do, since the server refused another one. */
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

  /** Makes room for another connection in place of a slow one, for as many as the pool has. */
  #replace(opened: Opened): void {
    if (this.#slow.size > this.#size) return;
    this.#slow.add(opened);
    this.#queue.next();
  }

  /**
   * Resolves with `undefined` if one came back in the meantime, or others have to do. Opening one takes more round trips than a statement.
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

  /** Keeps a connection for whoever comes next. */
  #keep(opening: Promise<Opened>): void {
    const keep = async (opened: Opened) => {
      // It can run no other statement before.
      await this.#warming.get(opened);
      this.give(opened);
    };
    opening.then(keep, () => {});
  }

  async #open(deadline: number): Promise<Opened> {
    this.#count++;
    this.#coming++;
    try {
      const opened = await this.#connector.open(Math.max(deadline, monotonicNow() + openTimeout));
      this.#warm(opened);
      opened.connection.onLost(() => this.#forget(opened));
      this.#coming--;
      return opened;
    } catch (error) {
      this.#count--;
      this.#coming--;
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
    // The server has one more until it was told.
    void opened.connection.destroy().then(() => {
      this.#count--;
      this.#queue.next();
    });
  }

  /** While one connection lives, a refusal says only that there will not be more of them. */
  #refused(error: unknown): void {
    if (this.#isAlive) {
      if (isRetryable(error)) this.#queue.pause();
      this.#queue.next();
    } else if (this.#coming === 0) this.#queue.reject(error);
  }

  /** Closes the connections that were idle for too long, but for one. */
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
