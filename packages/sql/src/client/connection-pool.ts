import { type Signal } from "@dlock/core";
import { DeadlineTimer, isRetryable, monotonicNow } from "@dlock/core/adapter";
import type { BoundStatement, CallLimits } from "../families/contract/database.js";
import { ConnectionQueue, noConnectionError } from "./connection-queue.js";
import type { Connector, OpenConnection } from "./connector.js";

/** Opening, warming up and probing a connection may each take this long, even if the caller's deadline is earlier. */
const openTimeoutMs = 5_000;
/**
 * A connection that is lost after this long without a reply suggests that the idle ones are dead too. A shorter time
 * would force a server that is merely busy to accept new connections.
 */
const suspectAfterMs = 2_500;
/** How long a renewal waits for an ordinary connection before it uses the reserved one. */
const reserveAfterMs = 250;
/** Idle connections are closed after this time, because servers have few and other processes may be waiting for one. */
const idleTimeoutMs = 30_000;
/** After this much idle time, a NAT or firewall may have silently dropped a connection, so it is probed before use. */
const probeAfterIdleMs = 20_000;
/** How long a call waits for that probe before it opens another connection. */
const slowProbeMs = 500;
/** How long a call with `stepTimeoutMs` stays in the queue. */
const maxQueuedMs = 30_000;
const maxReplyMarginMs = 500;

/** Returns the deadline for a connection attempt or statement that begins now. */
export function stepDeadline({ deadline, stepTimeoutMs }: CallLimits): number {
  return stepTimeoutMs === undefined ? deadline : monotonicNow() + stepTimeoutMs;
}

/**
 * Returns when a call leaves the queue. Under overload, the first call in the queue is always about to leave it. Without
 * time for a reply, every statement would time out and destroy its connection. Renewals skip the backlog.
 */
function queueDeadline({ deadline, stepTimeoutMs, slowAt }: CallLimits, since: number): number {
  if (stepTimeoutMs !== undefined) return since + maxQueuedMs;
  return slowAt === undefined ? deadline - Math.min(maxReplyMarginMs, (deadline - since) / 4) : deadline;
}

/**
 * A pool of at most `size` connections, plus one that is reserved for renewals, because a late renewal loses a lock.
 * When all connections are in use, callers wait in a queue in which renewals go first.
 */
export class ConnectionPool {
  /** No-op statements that each connection runs once, for drivers that prepare a statement on its first use. */
  warmUpStatements: readonly BoundStatement[] | undefined;
  readonly #connector: Connector;
  readonly #size: number;
  readonly #queue: ConnectionQueue;
  readonly #onWarmUpError: (error: unknown) => void;
  /**
   * A stack: the most recently used connection is last. `usedAt` is when its last use began, because a process that was
   * frozen reads a reply long after it arrived.
   */
  #idle: { readonly opened: OpenConnection; readonly since: number; readonly usedAt: number }[] = [];
  /** The connections in use. For a renewal or a probe, `timer` marks the connection as slow. */
  readonly #inUse = new Map<OpenConnection, { readonly since: number; readonly timer: DeadlineTimer | undefined }>();
  /**
   * Connections whose renewal or probe is overdue. They do not count towards `size`, or dead connections would starve
   * other calls.
   */
  readonly #slow = new Set<OpenConnection>();
  readonly #warmUps = new WeakMap<OpenConnection, Promise<unknown>>();
  readonly #idleTimer = new DeadlineTimer(() => this.#closeExpiredIdle(), { background: true });
  /** The number of connections that are open or still opening. */
  #count = 0;
  #openingCount = 0;

  /** `onWarmUpError` receives the errors of the warm-up statements, which no caller sees. */
  constructor(connector: Connector, size: number, onWarmUpError: (error: unknown) => void = () => {}) {
    this.#onWarmUpError = onWarmUpError;
    this.#connector = connector;
    this.#size = size;
    const message = `statements are waiting for one of ${size} connections, because the server is slow or accepts no more connections. Check the server's load, or raise the "connections" option`;
    this.#queue = new ConnectionQueue(connector.emit, message);
  }

  /** Resolves with a connection that the caller must release. Rejects with a dlock error that has `noEffect`. */
  async acquire(limits: CallLimits): Promise<OpenConnection> {
    const { signal, failFast = false, slowAt } = limits;
    let deadline = stepDeadline(limits);
    const urgent = slowAt !== undefined;
    const since = monotonicNow();
    const reserveFrom = urgent ? Math.min(slowAt, since + (failFast ? 0 : reserveAfterMs)) : Number.POSITIVE_INFINITY;
    for (let hasTriedToOpen = false; ;) {
      if (signal?.aborted) throw noConnectionError("the call was aborted");
      if (this.#isLongIdle) {
        const now = monotonicNow();
        const probeSlowAt = now + Math.min(slowProbeMs, (deadline - now) / 2);
        for (const idle of this.#idle.splice(0).toReversed()) void this.#probe(idle.opened, idle.since, probeSlowAt);
        if (!failFast) await this.#queue.wait({ urgent, deadline: probeSlowAt, signal, background: true });
        continue;
      }
      const idle = urgent || !this.#isOnlyReserveLeft ? this.#idle.pop() : undefined;
      if (idle !== undefined) return this.#checkOut(idle.opened, slowAt);
      const mayUseReserve = monotonicNow() >= reserveFrom;
      // The backoff after a refused connection can outlast a lease, so a renewal ignores it for one attempt.
      const mayOpen = !this.#isAtServerLimit || (mayUseReserve && !hasTriedToOpen && this.#openingCount === 0);
      const hasRoom = this.#count - this.#slow.size < this.#size + Number(mayUseReserve) && mayOpen;
      if (failFast) {
        if (hasRoom) this.#addWhenOpen(this.#open(deadline));
        throw noConnectionError("no connection is available right now");
      }
      if (hasRoom) {
        hasTriedToOpen = mayUseReserve;
        const opened = await this.#openAnother(urgent, deadline, signal);
        if (opened === undefined) continue;
        if (urgent || !this.#isOnlyReserveLeft) return this.#checkOut(opened, slowAt);
        this.release(opened);
      } else {
        const giveUpAt = queueDeadline(limits, since);
        if (monotonicNow() >= giveUpAt) {
          throw noConnectionError(`all ${this.#size} connections stayed in use until the deadline`);
        }
        const until = mayUseReserve ? giveUpAt : Math.min(giveUpAt, reserveFrom);
        await this.#queue.wait({ urgent, since, deadline: until, signal, background: true });
        deadline = stepDeadline(limits);
      }
    }
  }

  /** Returns a connection to the pool. It must have no open transaction, lock or changed setting. */
  release(opened: OpenConnection, idleSince?: number): void {
    const now = monotonicNow();
    const { since = now, timer } = this.#inUse.get(opened) ?? {};
    timer?.clear();
    this.#inUse.delete(opened);
    this.#slow.delete(opened);
    const isSurplus = this.#count - this.#openingCount - this.#slow.size > this.#size + 1;
    if (opened.connection.lost.aborted) {
      // If the server's host has vanished, the idle connections are dead too, and each would make another call time
      // out. Only a recent reply speaks against that, because an early one may have been sent before the host vanished.
      const suspectSince = now - suspectAfterMs;
      const isHostGone =
        since < suspectSince && this.#idle.every((idle) => idle.opened.connection.lastReplyAt < suspectSince);
      if (isHostGone) this.#closeIdle(this.#idle.length);
    } else if (isSurplus && this.#idle.length > 0 && this.#queue.isEmpty) {
      void opened.connection.close();
    } else {
      this.#startWarmUp(opened);
      this.#idle.push({ opened, since: idleSince ?? now, usedAt: since });
      if (idleSince !== undefined) this.#idle.sort((a, b) => a.since - b.since);
      if (this.#idle.length > 1) this.#closeExpiredIdle();
    }
    // Wake only a call that can use the connection. Any other call would lose its position in the queue.
    this.#queue.wakeNext({ onlyUrgent: this.#isOnlyReserveLeft });
  }

  /** Whether even the most recently used of the idle connections needs a probe. */
  get #isLongIdle(): boolean {
    const newest = this.#idle.at(-1);
    return newest !== undefined && monotonicNow() - newest.usedAt > probeAfterIdleMs;
  }

  /**
   * Takes an idle connection out of the pool until it replies. It stays open after `slowAt`, because the server may be
   * merely slow, and may accept no replacement.
   */
  async #probe(opened: OpenConnection, idleSince: number, slowAt: number): Promise<void> {
    this.#checkOut(opened, slowAt);
    // A connection that times out destroys itself, and `release` then discards it.
    await opened.connection.queryRows("SELECT 1", monotonicNow() + openTimeoutMs).catch(() => {});
    // The probe does not count as a use, or one call every 25 seconds would keep all connections open.
    this.release(opened, idleSince);
  }

  get #isOnlyReserveLeft(): boolean {
    return this.#inUse.size - this.#slow.size >= this.#size;
  }

  get #hasWorkingConnection(): boolean {
    return this.#count - this.#openingCount > this.#slow.size;
  }

  /** The server recently refused another connection, so the pool makes do with the open ones. */
  get #isAtServerLimit(): boolean {
    return this.#hasWorkingConnection && this.#queue.isBackingOff;
  }

  #checkOut(opened: OpenConnection, slowAt: number | undefined): OpenConnection {
    let timer: DeadlineTimer | undefined;
    if (slowAt !== undefined) {
      timer = new DeadlineTimer(() => this.#markSlow(opened), { background: true });
      timer.set(slowAt);
    }
    this.#inUse.set(opened, { since: monotonicNow(), timer });
    return opened;
  }

  /** Stops counting a slow connection, so that a replacement can be opened. Only one pool's worth is replaced. */
  #markSlow(opened: OpenConnection): void {
    if (this.#slow.size > this.#size) return;
    this.#slow.add(opened);
    this.#queue.wakeNext();
  }

  /**
   * Opens a connection for the caller. Resolves with `undefined` if the caller should check the pool again, because the
   * server refused the connection or another one was released first: connecting takes more round trips than a
   * statement.
   */
  async #openAnother(urgent: boolean, deadline: number, signal?: Signal): Promise<OpenConnection | undefined> {
    const done = new AbortController();
    const opening = this.#open(deadline).finally(() => done.abort());
    await this.#queue.wait({ urgent, deadline, signal, opened: done.signal, background: true });
    if (done.signal.aborted) {
      return opening.catch((error: unknown) => {
        if (this.#isAtServerLimit) return undefined;
        throw error;
      });
    }
    this.#addWhenOpen(opening);
    if (monotonicNow() >= deadline) throw noConnectionError(`${this.#connector.source.label} did not answer in time`);
    return undefined;
  }

  /** Adds the connection to the pool for the next caller, once it is open. */
  #addWhenOpen(opening: Promise<OpenConnection>): void {
    const since = monotonicNow();
    const keep = async (opened: OpenConnection) => {
      // The connection cannot run another statement until its warm-up has finished.
      await this.#warmUps.get(opened);
      this.#inUse.set(opened, { since, timer: undefined });
      this.release(opened);
    };
    opening.then(keep, () => {});
  }

  async #open(deadline: number): Promise<OpenConnection> {
    this.#count += 1;
    this.#openingCount += 1;
    try {
      const opened = await this.#connector.open(Math.max(deadline, monotonicNow() + openTimeoutMs));
      this.#startWarmUp(opened);
      opened.connection.onLost(() => this.#remove(opened));
      this.#openingCount -= 1;
      return opened;
    } catch (error) {
      this.#count -= 1;
      this.#openingCount -= 1;
      this.#onOpenFailed(error);
      throw error;
    }
  }

  #startWarmUp(opened: OpenConnection): void {
    if (this.warmUpStatements === undefined || this.#warmUps.has(opened)) return;
    const deadline = monotonicNow() + openTimeoutMs;
    const runs = this.warmUpStatements.map((statement) =>
      opened.connection.runAll([statement], deadline).catch(this.#onWarmUpError),
    );
    this.#warmUps.set(opened, Promise.all(runs));
  }

  #remove(opened: OpenConnection): void {
    this.#idle = this.#idle.filter((idle) => idle.opened !== opened);
    // The connection counts against the server's limit until the server knows that it is closed.
    void opened.connection.destroy().then(() => {
      this.#count -= 1;
      this.#queue.wakeNext();
    });
  }

  /**
   * As long as one connection works, a refusal only means that the pool cannot grow, so the queued calls keep waiting.
   */
  #onOpenFailed(error: unknown): void {
    if (this.#hasWorkingConnection) {
      if (isRetryable(error)) this.#queue.startBackoff();
      this.#queue.wakeNext();
    } else if (this.#openingCount === 0) {
      this.#queue.reject(error);
    }
  }

  /** Closes the connections that have been idle for too long, but always keeps one. */
  #closeExpiredIdle(): void {
    const [oldest, secondOldest] = this.#idle;
    if (oldest === undefined || secondOldest === undefined) return;
    if (monotonicNow() < oldest.since + idleTimeoutMs) return this.#idleTimer.set(oldest.since + idleTimeoutMs);
    this.#closeIdle(1);
    this.#closeExpiredIdle();
  }

  #closeIdle(count: number): void {
    for (const { opened } of this.#idle.splice(0, count)) void opened.connection.close();
  }
}
