import { DeadlineTimer, delay, monotonicNow } from "@dlock/core/adapter";
import type { DatabaseSource } from "./database-source.js";
import type { Ping } from "./idle-probe.js";
import { RenewalPool } from "./renewal-pool.js";

/** On a slow link, the next renewal of a lock is sent before the previous one is answered. */
const connectionsPerHold = 2;
/** About three batches of `Renewals` overlap on a slow link. This allows each two writes, as for two different ttls. */
const maxConnections = 6;
/** A lock counts after this part of its ttl. That leaves nine tenths of the time until its first renewal to connect. */
const shortHoldPerTtl = 1 / 30;
const maxShortHoldMs = 1_000;
/** Locks that were acquired together cause one new client instead of one each. */
const growthDelayMs = 20;

/**
 * Opens connections for renewals in proportion to the held locks, and none for locks that are released at once. The
 * driver cannot resize a pool, so a larger pool replaces the current one as soon as its connections are open.
 */
export class RenewalPools {
  readonly #createSource: (connections: number) => DatabaseSource;
  readonly #pingOn: (source: DatabaseSource) => Ping;
  /** The claims that do not count yet. */
  readonly #timers = new Map<object, DeadlineTimer>();
  /** When the lease of each claim that counts ends. A claim that is left to expire is never released. */
  readonly #heldUntil = new Map<object, number>();
  /** This includes the retired pools, because a silent server can keep them from closing. */
  readonly #sources: DatabaseSource[] = [];
  /** In ascending size. */
  #pools: readonly RenewalPool[] = [];
  #size = 0;
  #isClosed = false;

  constructor(createSource: (connections: number) => DatabaseSource, pingOn: (source: DatabaseSource) => Ping) {
    this.#createSource = createSource;
    this.#pingOn = pingOn;
  }

  /** The pool for the next renewal. Without one, renewals share the connections of the other requests. */
  get current(): RenewalPool | undefined {
    return this.#pools.findLast((pool) => pool.isOpen);
  }

  /** Reopens or probes the connections in the background. */
  prepare(): void {
    for (const pool of this.#pools) pool.prepare();
  }

  /**
   * The grant of a slow attempt needs a renewal soon after it arrives. All such attempts count as one lock, or an outage
   * would make every process open the largest pool.
   */
  recordAttempt(claim: object, ttl: number): void {
    if (this.#size === 0) this.#afterShortHold(claim, monotonicNow(), ttl, () => this.#grow(1));
  }

  /** `askedAt` is when the lease began at the earliest. */
  recordGrant(claim: object, askedAt: number, ttl: number): void {
    if (this.#size === maxConnections) return;
    this.#afterShortHold(claim, askedAt, ttl, () => {
      const now = monotonicNow();
      for (const [other, heldUntil] of this.#heldUntil) {
        if (heldUntil < now) this.#heldUntil.delete(other);
      }
      if (this.#size < maxConnections) this.#heldUntil.set(claim, askedAt + ttl);
      this.#grow(this.#heldUntil.size);
    });
  }

  recordRenewal(claim: object, ttl: number): void {
    if (this.#heldUntil.has(claim)) this.#heldUntil.set(claim, monotonicNow() + ttl);
  }

  /** Stops counting a claim that was refused or released. */
  forget(claim: object): void {
    this.#timers.get(claim)?.clear();
    this.#timers.delete(claim);
    this.#heldUntil.delete(claim);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#sources.map((source) => source.close()));
  }

  destroy(): void {
    for (const source of this.#sources) source.destroy?.();
  }

  #afterShortHold(claim: object, since: number, ttl: number, callback: () => void): void {
    const onDue = (): void => {
      this.#timers.delete(claim);
      callback();
    };
    const timer = new DeadlineTimer(onDue, { background: true });
    this.#timers.get(claim)?.clear();
    this.#timers.set(claim, timer);
    timer.set(since + Math.min(maxShortHoldMs, ttl * shortHoldPerTtl));
  }

  #grow(holds: number): void {
    const size = Math.min(maxConnections, holds * connectionsPerHold);
    if (size <= this.#size) return;
    this.#size = size;
    // If no client can be created, renewals keep the connections that they have.
    this.#openPool(size).catch(() => {});
  }

  async #openPool(size: number): Promise<void> {
    await delay(growthDelayMs, { background: true });
    if (this.#isClosed || size < this.#size) return;
    const source = this.#createSource(size);
    const pool = new RenewalPool(source, size, this.#pingOn(source), () => this.#retireSmallerThan(size));
    this.#sources.push(source);
    this.#pools = [...this.#pools, pool];
    pool.prepare();
  }

  #retireSmallerThan(size: number): void {
    const smaller = this.#pools.filter((pool) => pool.size < size);
    this.#pools = this.#pools.filter((pool) => pool.size >= size);
    for (const pool of smaller) void pool.retire();
  }
}
