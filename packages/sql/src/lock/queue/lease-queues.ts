import type { Signal } from "@dlock/core";
import { isRetryable, monotonicNow } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import { turns } from "../../families/contract/statements/leases.js";
import { LeasePoller } from "../leases/lease-poller.js";
import type { Place } from "./place.js";
import type { QueueRows, QueueView } from "./queue-rows.js";

/** The longest pause of the poller, so that places are written again in time. A place asks for shorter ones. */
const pollInterval = { shortest: 2_000, longest: 2_000 };
/** ms without queues after the database has refused one of their statements: the table or a right is missing. */
const refusalPause = 60_000;
/** ms that the deletion of a place may take. */
const leaveTimeout = 1_000;

/**
 * The places of this process in the queues of leases. One look serves all that are due; it also writes the places and the marks. Whatever
 * goes wrong there ends a place: its claim then polls, and ignores the queue.
 */
export class LeaseQueues {
  readonly poller: LeasePoller<QueueView>;
  readonly #rows: QueueRows;
  /** The places that wait now, by stored key. */
  readonly #waiting = new Map<string, Set<Place>>();
  #isTold = false;
  #refusedUntil = 0;

  /** `beforeLook` is called before each look of the poller. What it throws ends the waits. */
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

  /** true: the poller gets a hint for every release from now on. */
  set isTold(isTold: boolean) {
    this.#isTold = isTold;
    this.poller.wake();
  }

  /** As `LeasePoller.wait`, until it is the turn of the place. */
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
      if (places.delete(place) && places.size === 0) this.#waiting.delete(place.key);
    }
  }

  /** Lets the place see its queue once, and writes nothing. Never rejects. `deadline`: monotonic ms. */
  async peek(place: Place, deadline: number): Promise<void> {
    const views = await this.#noted(this.#rows.look([place.key], { deadline })).catch(() => void this.leave(place));
    const view = views?.get(place.key);
    if (view !== undefined) place.see(view, this.#isTold);
  }

  /** Gives up the place. `holds`: the claim has the lease, so it has passed whoever was still ahead. Never rejects: places end by themselves. */
  leave(place: Place, holds: boolean = false): Promise<void> {
    return (place.left ??= this.#delete(place, holds && place.ahead > 0));
  }

  /** To be called when this process has released the lease of a stored key: its own waiters need no announcement. */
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

  async #noted<Answer>(call: Promise<Answer>): Promise<Answer> {
    try {
      return await call;
    } catch (error) {
      if (!isRetryable(error)) this.#refusedUntil = monotonicNow() + refusalPause;
      throw error;
    }
  }
}
