import { monotonicNow } from "../../../time/clock.js";
import { DeadlineTimer } from "../../../time/deadline-timer.js";
import type { StatusLookup } from "../../warnings/status-lookup.js";
import type { Waiter } from "../waiter.js";

/** A lookup starts this long before a waiter's deadline, or halfway through a shorter wait. */
const maxLeadMs = 500;
/** An answer serves all waiters that time out within this time. */
const maxAgeMs = 1_000;
const retryDelayMs = 50;

/**
 * Finds the holder of one key for the errors of waiters that are about to time out, on a backend whose refusals do not
 * name it. The lookup runs ahead of their deadlines, so it delays no rejection, and a wait that ends earlier costs none.
 */
export class HolderLookup {
  readonly #key: string;
  readonly #lookup: StatusLookup;
  readonly #waiters: () => Iterable<Waiter>;
  readonly #timer = new DeadlineTimer(
    () => {
      void this.#lookUp();
    },
    { background: true },
  );
  /** `-Infinity` while a lookup is in flight, and after `stop`. */
  #dueAt = Number.POSITIVE_INFINITY;
  #answer: { readonly holder: string | undefined; readonly usableUntil: number } | undefined;
  #isStopped = false;

  constructor(key: string, lookup: StatusLookup, waiters: () => Iterable<Waiter>) {
    this.#key = key;
    this.#lookup = lookup;
    this.#waiters = waiters;
    for (const waiter of waiters()) this.add(waiter);
  }

  get holder(): string | undefined {
    // A waiter's timer can fire late, so the answer gets some extra time. After that, the holder may be another one.
    const isRecent = this.#answer !== undefined && monotonicNow() < this.#answer.usableUntil + maxLeadMs;
    return isRecent ? this.#answer?.holder : undefined;
  }

  /** Call this when the lock has changed hands. */
  forgetHolder(): void {
    if (this.#answer === undefined) return;
    this.#answer = undefined;
    for (const waiter of this.#waiters()) this.add(waiter);
  }

  add(waiter: Waiter, notBefore = 0): void {
    const dueAt = Math.max(this.#dueAtFor(waiter), notBefore);
    if (dueAt >= this.#dueAt) return;
    this.#dueAt = dueAt;
    this.#timer.set(dueAt);
  }

  stop(): void {
    this.#isStopped = true;
    this.#dueAt = Number.NEGATIVE_INFINITY;
    this.#timer.clear();
  }

  #dueAtFor({ deadline, request }: Waiter): number {
    if (this.#answer !== undefined && deadline <= this.#answer.usableUntil) return Number.POSITIVE_INFINITY;
    return deadline - Math.min(maxLeadMs, request.waitTimeout / 2);
  }

  async #lookUp(): Promise<void> {
    const now = monotonicNow();
    this.#dueAt = Number.NEGATIVE_INFINITY;
    // The waiter that set the timer may have left.
    if ([...this.#waiters()].some((waiter) => this.#dueAtFor(waiter) <= now)) {
      const status = await this.#lookup.inspect(this.#key);
      if (status !== undefined) this.#answer = { holder: status.holders[0]?.owner, usableUntil: now + maxAgeMs };
    }
    if (this.#isStopped) return;
    this.#dueAt = Number.POSITIVE_INFINITY;
    for (const waiter of this.#waiters()) this.add(waiter, monotonicNow() + retryDelayMs);
  }
}
