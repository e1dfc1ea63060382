import { LockBackendError } from "@dlock/core";
import { isRetryable, messageOf, monotonicNow } from "@dlock/core/adapter";
import type { BoundStatement, CallLimits } from "../../families/contract/database.js";
import { crowdedOutErrors } from "../../families/transport/error-code.js";
import { BusyConnections } from "./busy-connections.js";
import { ConnectionOpener } from "./connection-opener.js";
import { ConnectionQueue } from "./connection-queue.js";
import { noConnectionError } from "../server-failure.js";
import { ConnectionRequest } from "./connection-request.js";
import type { Connector, OpenConnection } from "../connector.js";
import { type IdleConnection, IdleConnections } from "./idle-connections.js";

/**
 * If a connection is lost after it has waited this long for a reply, the pool suspects that the idle ones are dead too,
 * and closes them. With a shorter time, a server that is merely busy would have to accept new connections.
 */
const suspectAfterMs = 2_500;
/** How long a call waits for the probe of an idle connection before it opens another one. */
const maxProbeWaitMs = 500;
const probeTimeoutMs = 5_000;
/** A reply counts as proof that the server is reachable for this long. */
export const recentReplyMs = 1_000;

/**
 * Decides which call gets which connection. The pool has at most `size` connections, plus one that is reserved for
 * renewals, because a late renewal loses a lock. A call repeats these steps until it has a connection:
 *
 * 1. If the idle connections have been unused for long, it waits briefly for them to answer a probe.
 * 2. It takes an idle connection, if there is one.
 * 3. Otherwise it opens a connection, if the pool has room.
 * 4. Otherwise it waits in a queue, in which renewals go first.
 *
 * While calls are queued, a new call other than a renewal starts with step 4. Otherwise a steady stream of new calls
 * could make a queued one wait until its deadline.
 */
export class ConnectionPool {
  readonly #serverLabel: string;
  readonly #size: number;
  readonly #queue: ConnectionQueue;
  readonly #opener: ConnectionOpener;
  readonly #busy: BusyConnections;
  readonly #idle = new IdleConnections();
  /** The calls that wait in a full pool, including those that have been woken but have not run yet. */
  #queuedCount = 0;
  #lastReplyAt = Number.NEGATIVE_INFINITY;
  /** Why the latest attempt to connect failed, unless a connection has been used since. */
  #openFailure: unknown;

  constructor(connector: Connector, size: number, onWarmUpFailed: (error: unknown) => void = () => {}) {
    this.#serverLabel = connector.source.label;
    this.#size = size;
    const message = `statements are waiting for one of ${size} connections, because the server is slow or accepts no more connections, or its pooler is paused. Check the server's load. With the strategy "version", you can also raise the "connections" option`;
    this.#queue = new ConnectionQueue(connector.emit, message);
    this.#busy = new BusyConnections(this.#sizeWithReserve, () => this.#queue.wakeNext());
    this.#opener = new ConnectionOpener(connector, {
      onOpenFailed: (error) => this.#onOpenFailed(error),
      onWarmUpFailed,
      onLost: (opened) => this.#idle.remove(opened),
      onClosed: () => this.#queue.wakeNext(),
    });
  }

  get warmUpStatements(): readonly BoundStatement[] | undefined {
    return this.#opener.warmUpStatements;
  }

  set warmUpStatements(statements: readonly BoundStatement[] | undefined) {
    this.#opener.warmUpStatements = statements;
  }

  /** Resolves with a connection that the caller must release. Rejects with a dlock error that has `noEffect`. */
  async acquire(limits: CallLimits): Promise<OpenConnection> {
    const request = new ConnectionRequest(limits);
    if (this.#queuedCount > 0 && !request.isRenewal) await this.#yieldToQueuedCalls(request);
    for (;;) {
      if (limits.signal?.aborted) throw noConnectionError("the call was aborted");
      if (this.#idle.needsProbe) {
        const overdueAt = this.#probeIdleConnections(request);
        if (!limits.failFast) await this.#queue.wait(request.waitOptions(overdueAt));
        continue;
      }

      const idle = this.#mayTakeConnection(request) ? this.#idle.take() : undefined;
      if (idle !== undefined) return this.#checkOut(idle, limits);

      request.updateReserveAccess();
      const hasRoom = this.#hasRoomFor(request);
      if (limits.failFast) {
        if (hasRoom) this.#addWhenOpen(this.#opener.open(request.deadline));
        throw noConnectionError(
          `${this.#serverLabel} has not answered the previous renewal, and no connection is free for another. Check the server and the network`,
        );
      }
      if (hasRoom) {
        const opened = await this.#openFor(request);
        if (opened === undefined) continue;
        if (this.#mayTakeConnection(request)) return this.#checkOut(opened, limits);
        this.release(opened);
      } else {
        await this.#waitInQueue(request);
      }
    }
  }

  /** Returns a connection to the pool. It must have no open transaction, lock or changed setting. */
  release(opened: OpenConnection, idleSince?: number): void {
    const now = monotonicNow();
    const usedAt = this.#busy.remove(opened) ?? now;
    this.#lastReplyAt = Math.max(this.#lastReplyAt, opened.connection.lastReplyAt);
    const isSurplus = this.#responsiveCount > this.#sizeWithReserve && !this.#idle.isEmpty && this.#queue.isEmpty;
    if (opened.connection.lost.aborted) {
      // If the server's host has vanished, the idle connections are dead too, and each would make another call time
      // out. Keep them only if one of them had a reply recently. A reply from the start of the lost connection's wait
      // is not enough, because it may have been sent before the host vanished.
      const suspectSince = now - suspectAfterMs;
      const isHostGone = usedAt < suspectSince && !this.#idle.hasReplySince(suspectSince);
      if (isHostGone) this.#idle.closeAll();
    } else if (isSurplus || opened.connection.isRetired) {
      void opened.connection.close();
    } else {
      void this.#opener.warmUp(opened);
      this.#idle.add({ opened, idleSince: idleSince ?? now, usedAt });
    }
    // If only the reserved connection is left, wake only a renewal, because no other call may use it.
    this.#queue.wakeNext({ onlyUrgent: this.#isOnlyReserveLeft });
  }

  get #sizeWithReserve(): number {
    return this.#size + 1;
  }

  /** The number of open connections, idle or in use, without those whose reply is overdue. */
  get #responsiveCount(): number {
    return this.#opener.openCount - this.#busy.overdueCount;
  }

  get #isOnlyReserveLeft(): boolean {
    return this.#busy.responsiveCount >= this.#size;
  }

  /** The server recently refused another connection, so the pool makes do with the open ones. */
  get #isAtServerLimit(): boolean {
    return this.#responsiveCount > 0 && this.#queue.isBackingOff;
  }

  #mayTakeConnection({ isRenewal }: ConnectionRequest): boolean {
    return isRenewal || !this.#isOnlyReserveLeft;
  }

  #hasRoomFor({ mayUseReserve, hasTriedReserve }: ConnectionRequest): boolean {
    const { openingCount } = this.#opener;
    // The backoff after a refused connection can outlast a lease, so a renewal ignores it for one attempt.
    const mayIgnoreBackoff = mayUseReserve && !hasTriedReserve && openingCount === 0;
    if (this.#isAtServerLimit && !mayIgnoreBackoff) return false;
    const maxConnections = mayUseReserve ? this.#sizeWithReserve : this.#size;
    return this.#responsiveCount + openingCount < maxConnections;
  }

  async #waitInQueue(request: ConnectionRequest): Promise<void> {
    if (request.isOutOfTime) throw this.#fullPoolError(request);
    this.#queuedCount += 1;
    try {
      await this.#queue.wait(request.fullPoolWaitOptions());
    } finally {
      this.#queuedCount -= 1;
    }
    request.recordQueued();
  }

  #fullPoolError({ since }: ConnectionRequest): Error {
    const cause = this.#openFailure;
    // If no connection is open, the pool is full of attempts to connect. Report why those fail, because an error about
    // a full pool would suggest that more connections help.
    if (cause !== undefined && this.#opener.openCount === 0) {
      return new LockBackendError(messageOf(cause), { cause, retryable: true, noEffect: true });
    }
    const error = noConnectionError(`all ${this.#size} connections stayed in use until the deadline`);
    if (this.#lastReplyAt > Math.max(since, monotonicNow() - recentReplyMs)) crowdedOutErrors.add(error);
    return error;
  }

  /** Queues a new call. If it could have had a connection, the first call in the queue gets that chance instead. */
  #yieldToQueuedCalls(request: ConnectionRequest): Promise<void> {
    const woken = this.#waitInQueue(request);
    const hasIdleConnection = this.#mayTakeConnection(request) && !this.#idle.isEmpty;
    if (hasIdleConnection || this.#hasRoomFor(request)) this.#queue.wakeNext();
    return woken;
  }

  #checkOut(opened: OpenConnection, { slowAt }: CallLimits): OpenConnection {
    this.#openFailure = undefined;
    this.#busy.add(opened, slowAt);
    return opened;
  }

  /** Takes each idle connection out of the pool until it replies. Returns when those replies are overdue. */
  #probeIdleConnections({ deadline }: ConnectionRequest): number {
    const now = monotonicNow();
    const overdueAt = now + Math.min(maxProbeWaitMs, (deadline - now) / 2);
    for (const idle of this.#idle.takeAll()) void this.#probe(idle, overdueAt);
    return overdueAt;
  }

  /**
   * A connection whose probe is overdue is not closed yet, because the server may be merely slow, and may accept no
   * replacement.
   */
  async #probe({ opened, idleSince }: IdleConnection, overdueAt: number): Promise<void> {
    this.#busy.add(opened, overdueAt);
    // A connection that times out destroys itself, and `release` then discards it.
    await opened.connection.queryRows("SELECT 1", monotonicNow() + probeTimeoutMs).catch(() => {});
    // Keep the old `idleSince`. If a probe counted as a use, one call every 25 seconds would probe all connections, and
    // none would ever reach its idle timeout.
    this.release(opened, idleSince);
  }

  /**
   * Resolves with `undefined` if the caller should check the pool again, because the server refused the connection or
   * another one was released first: connecting takes more round trips than a statement.
   */
  async #openFor(request: ConnectionRequest): Promise<OpenConnection | undefined> {
    const { deadline } = request;
    request.recordOpening();
    const done = new AbortController();
    const opening = this.#opener.open(deadline).finally(() => done.abort());
    await this.#queue.wait({ ...request.waitOptions(deadline), opened: done.signal });
    if (done.signal.aborted) {
      return opening.catch((error: unknown) => {
        if (this.#isAtServerLimit) return undefined;
        throw error;
      });
    }
    this.#addWhenOpen(opening);
    if (monotonicNow() >= deadline) throw noConnectionError(`${this.#serverLabel} did not answer in time`);
    return undefined;
  }

  /** Adds the connection to the pool for the next caller, once it is open. */
  #addWhenOpen(opening: Promise<OpenConnection>): void {
    const since = monotonicNow();
    const add = async (opened: OpenConnection): Promise<void> => {
      // The connection cannot run another statement until its warm-up has finished.
      await this.#opener.warmUp(opened);
      this.#busy.add(opened, undefined, since);
      this.release(opened);
    };
    // `#onOpenFailed` has already handled a failure.
    opening.then(add, () => {});
  }

  /** As long as one connection works, a refusal only means that the pool cannot grow, so queued calls keep waiting. */
  #onOpenFailed(error: unknown): void {
    this.#openFailure = error;
    if (this.#responsiveCount > 0) {
      if (isRetryable(error)) this.#queue.startBackoff();
      this.#queue.wakeNext();
    } else if (this.#opener.openingCount === 0) {
      this.#queue.reject(error);
    }
  }
}
