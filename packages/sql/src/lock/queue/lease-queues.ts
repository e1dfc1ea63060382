import type { Signal } from "@dlock/core";
import { isRetryable, monotonicNow } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import { turns } from "../../families/contract/statements/leases.js";
import { LeasePoller } from "../leases/lease-poller.js";
import type { Place } from "./place.js";
import type { QueueRows, QueueView } from "./queue-rows.js";

/**
 * Only an upper bound, so that queue entries are refreshed before they expire. Each entry requests shorter delays
 * itself.
 */
const pollInterval = { shortest: 2_000, longest: 2_000 };
/**
 * Queueing is disabled for this long after a permanent error, which means that the table or a permission is missing.
 */
const refusalPause = 60_000;
const leaveTimeout = 1_000;

/**
 * Manages this process's entries in the wait queues of leases. One poll serves all entries that are due. It also writes
 * their rows, and marks the leases as having a queue.
 *
 * The queue only provides fairness. After any error the entry is dropped, and its claim falls back to plain polling.
 */
export class LeaseQueues {
  readonly poller: LeasePoller<QueueView>;
  readonly #rows: QueueRows;
  /** The entries that are currently waiting, by stored key. */
  readonly #waiting = new Map<string, Set<Place>>();
  #isTold = false;
  #refusedUntil = 0;

  /** `beforePoll` is called before each poll. If it throws, the waits fail with that error. */
  constructor(rows: QueueRows, beforeLook: () => void) {
    this.#rows = rows;
    this.poller = new LeasePoller((keys, deadline) => {
      beforeLook();
      return this.#noted(this.#look(keys, { deadline }));
    }, pollInterval);
  }

  get isAvailable(): boolean {
    return this.#refusedUntil === 0 || monotonicNow() >= this.#refusedUntil;
  }

  /** Set this to true once the poller receives a notification for every release. */
  set isTold(isTold: boolean) {
    this.#isTold = isTold;
    this.poller.wake();
  }

  /** Like `LeasePoller.wait`, but resolves when it is the entry's turn. */
  async wait(place: Place, signal: Signal): Promise<boolean> {
    const places = this.#waiting.get(place.key) ?? new Set();
    this.#waiting.set(place.key, places.add(place));
    try {
      const timeLeft = (view: QueueView) => place.see(view, this.#isTold);
      const held = await this.poller.wait(place.key, signal, timeLeft, () => place.hearRelease());
      return held || place.turn === turns.early;
    } catch (error) {
      void this.leave(place);
      if (isRetryable(error)) throw error;
      return true;
    } finally {
      const wasWaiting = places.delete(place);
      if (wasWaiting && places.size === 0) this.#waiting.delete(place.key);
    }
  }

  /** Updates the entry from one read of its queue, without writing its row. Never rejects. */
  async peek(place: Place, deadline: number): Promise<void> {
    const views = await this.#noted(this.#rows.look([place.key], { deadline })).catch(() => {
      void this.leave(place);
    });
    const view = views?.get(place.key);
    if (view !== undefined) place.see(view, this.#isTold);
  }

  /**
   * Removes the entry from its queue. If the claim got the lease (`holdsLease`), the entries that it overtook are
   * deleted too. Never rejects, because entries expire anyway.
   */
  leave(place: Place, holds: boolean = false): Promise<void> {
    place.left ??= this.#delete(place, holds && place.ahead > 0);
    return place.left;
  }

  /** Wakes the local waiters after this process has released the stored key, unless a notification will do that. */
  released(key: string): void {
    if (!this.#isTold) this.poller.wake(key);
  }

  async #look(keys: readonly string[], limits: CallLimits): Promise<ReadonlyMap<string, QueueView>> {
    const due = keys.flatMap((key) => [...(this.#waiting.get(key) ?? [])].filter((place) => place.isDue));
    if (due.length > 0) {
      const entering = this.#rows.enter(due, limits);
      for (const place of due) place.written(entering);
      await entering;
    }
    const views = await this.#rows.look(keys, limits);
    const unmarked = keys.filter((key) => views.get(key)?.unmarked && this.#waiting.has(key));
    if (unmarked.length > 0) await this.#rows.mark(unmarked, limits);
    return views;
  }

  async #delete(place: Place, passed: boolean): Promise<void> {
    if (place.writing === undefined) return;
    const limits = { deadline: monotonicNow() + leaveTimeout };
    await place.writing;
    const deletions = [this.#rows.leave(place, limits), ...(passed ? [this.#rows.pass(place, limits)] : [])];
    await Promise.allSettled(deletions.map((deletion) => this.#noted(deletion)));
  }

  /** Passes on the outcome of the call, and disables queueing for a while after a permanent error. */
  async #noted<Answer>(call: Promise<Answer>): Promise<Answer> {
    try {
      return await call;
    } catch (error) {
      if (!isRetryable(error)) this.#refusedUntil = monotonicNow() + refusalPause;
      throw error;
    }
  }
}
