import { DeadlineTimer, monotonicNow } from "@dlock/core/adapter";
import type { OpenConnection } from "../connector.js";

/** Idle connections are closed after this time, because servers have few and other processes may be waiting for one. */
const idleTimeoutMs = 30_000;
/** After this much idle time, a NAT or firewall may have silently dropped a connection, so it is probed before use. */
const probeAfterIdleMs = 20_000;

export interface IdleConnection {
  readonly opened: OpenConnection;
  readonly idleSince: number;
  /**
   * When its last use began. The end of that use would not show when the connection last worked, because a frozen
   * process reads a reply long after it arrived.
   */
  readonly usedAt: number;
}

/** A pool's unused connections. The most recently used one is reused first, so that the others can expire. */
export class IdleConnections {
  /** Sorted by `idleSince`. */
  #stack: IdleConnection[] = [];
  readonly #expiryTimer = new DeadlineTimer(() => this.#closeExpired(), { background: true });

  get isEmpty(): boolean {
    return this.#stack.length === 0;
  }

  /** True if even the most recently used connection may have been dropped by the network. */
  get needsProbe(): boolean {
    const newest = this.#stack.at(-1);
    return newest !== undefined && monotonicNow() - newest.usedAt > probeAfterIdleMs;
  }

  hasReplySince(time: number): boolean {
    return this.#stack.some(({ opened }) => opened.connection.lastReplyAt >= time);
  }

  add(idle: IdleConnection): void {
    const newest = this.#stack.at(-1);
    this.#stack.push(idle);
    if (newest === undefined) return;
    if (idle.idleSince < newest.idleSince) this.#stack.sort((a, b) => a.idleSince - b.idleSince);
    this.#closeExpired();
  }

  /** Closes the retired connections that it comes across. */
  take(): OpenConnection | undefined {
    const opened = this.#stack.pop()?.opened;
    if (!opened?.connection.isRetired) return opened;
    void opened.connection.close();
    return this.take();
  }

  /** Returns the most recently used connection first. */
  takeAll(): readonly IdleConnection[] {
    return this.#stack.splice(0).toReversed();
  }

  remove(opened: OpenConnection): void {
    this.#stack = this.#stack.filter((idle) => idle.opened !== opened);
  }

  closeAll(): void {
    for (const { opened } of this.#stack.splice(0)) void opened.connection.close();
  }

  /** Always keeps one connection, for the next call. */
  #closeExpired(): void {
    const [oldest, secondOldest] = this.#stack;
    if (oldest === undefined || secondOldest === undefined) return;
    const expiresAt = oldest.idleSince + idleTimeoutMs;
    if (monotonicNow() < expiresAt) return this.#expiryTimer.set(expiresAt);
    this.#stack.shift();
    void oldest.opened.connection.close();
    this.#closeExpired();
  }
}
