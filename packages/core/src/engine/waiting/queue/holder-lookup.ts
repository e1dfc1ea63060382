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
 * Tracks the holder that blocks the waiters for one key, for timeout errors. If the backend's refusals do not name it,
 * a lookup runs ahead of the waiters' deadlines, so it delays no rejection, and a wait that ends earlier costs none.
 */
export class HolderLookup {
  readonly #key: string;
  readonly #lookup: StatusLookup;
  readonly #waiters: () => readonly Waiter[];
  #namedHolder: string | undefined;
  /** Created at the first refusal that names no holder. */
  #timer: DeadlineTimer | undefined;
  /** `-Infinity` before that refusal, while a lookup is in flight, and after `stop`. */
  #dueAt = Number.NEGATIVE_INFINITY;
  #answer: { readonly holder: string | undefined; readonly usableUntil: number } | undefined;
  #isStopped = false;

  constructor(key: string, lookup: StatusLookup, waiters: () => readonly Waiter[]) {
    this.#key = key;
    this.#lookup = lookup;
    this.#waiters = waiters;
  }

  /** The owner of a current holder, if the last refusal reported one or a lookup has found one. */
  get holder(): string | undefined {
    // A waiter's timer can fire late, so the answer gets some extra time. After that, the holder may be another one.
    const isRecent = this.#answer !== undefined && monotonicNow() < this.#answer.usableUntil + maxLeadMs;
    return this.#namedHolder ?? (isRecent ? this.#answer?.holder : undefined);
  }

  recordRefusal(holder: string | undefined): void {
    this.#namedHolder = holder;
    if (holder !== undefined || !this.#lookup.canInspect || this.#timer !== undefined) return;
    const onDue = (): void => {
      void this.#lookUp();
    };
    this.#timer = new DeadlineTimer(onDue, { background: true });
    this.#resume(0);
  }

  /** The lock has changed hands, so the last answer is out of date. */
  recordGrant(): void {
    if (this.#answer === undefined) return;
    this.#answer = undefined;
    for (const waiter of this.#waiters()) this.recordWaiter(waiter);
  }

  recordWaiter(waiter: Waiter, notBefore = 0): void {
    const dueAt = Math.max(this.#dueAtFor(waiter), notBefore);
    if (dueAt >= this.#dueAt) return;
    this.#dueAt = dueAt;
    this.#timer?.set(dueAt);
  }

  stop(): void {
    this.#isStopped = true;
    this.#dueAt = Number.NEGATIVE_INFINITY;
    this.#timer?.clear();
  }

  #dueAtFor({ deadline, request }: Waiter): number {
    if (this.#answer !== undefined && deadline <= this.#answer.usableUntil) return Number.POSITIVE_INFINITY;
    return deadline - Math.min(maxLeadMs, request.waitTimeout / 2);
  }

  async #lookUp(): Promise<void> {
    const now = monotonicNow();
    this.#dueAt = Number.NEGATIVE_INFINITY;
    // The waiter that set the timer may have left.
    if (this.#waiters().some((waiter) => this.#dueAtFor(waiter) <= now)) {
      const status = await this.#lookup.inspect(this.#key);
      if (status !== undefined) this.#answer = { holder: status.holders[0]?.owner, usableUntil: now + maxAgeMs };
    }
    if (!this.#isStopped) this.#resume(monotonicNow() + retryDelayMs);
  }

  #resume(notBefore: number): void {
    this.#dueAt = Number.POSITIVE_INFINITY;
    for (const waiter of this.#waiters()) this.recordWaiter(waiter, notBefore);
  }
}
