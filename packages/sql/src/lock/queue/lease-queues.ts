import type { Signal } from "@dlock/core";
import { isRetryable, monotonicNow } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";
import { turns } from "../../families/contract/statements/leases.js";
import { LeasePoller } from "../leases/lease-poller.js";
import type { QueueEntry } from "./queue-entry.js";
import type { QueueRows, QueueSnapshot } from "./queue-rows.js";

/**
 * Only an upper bound, so that queue entries are refreshed before they expire. Each entry requests shorter delays
 * itself.
 */
const pollInterval = { minMs: 2_000, maxMs: 2_000 };
/**
 * Queueing is disabled for this long after a permanent error, which means that the table or a permission is missing.
 */
const disableMs = 60_000;
const leaveTimeoutMs = 1_000;

/**
 * Manages this process's entries in the wait queues of leases. One poll serves all entries that are due. It also writes
 * their rows, and flags the leases as having a queue.
 *
 * The queue only provides fairness. After any error the entry is dropped, and its claim falls back to plain polling.
 */
export class LeaseQueues {
  readonly poller: LeasePoller<QueueSnapshot>;
  readonly #rows: QueueRows;
  /** The entries that are currently waiting, by stored key. */
  readonly #waiting = new Map<string, Set<QueueEntry>>();
  readonly #onPaceChange: () => void;
  #isFast = false;
  #isSubscribed = false;
  #disabledUntil = 0;

  /**
   * `beforePoll` is called before each poll. If it throws, the waits fail with that error. `onPaceChange` is called
   * when `isFast` changes.
   */
  constructor(rows: QueueRows, beforePoll: () => void, onPaceChange: () => void) {
    this.#rows = rows;
    this.#onPaceChange = onPaceChange;
    this.poller = new LeasePoller((keys, deadline) => {
      beforePoll();
      return this.#trackFailure(this.#poll(keys, { deadline }));
    }, pollInterval);
  }

  get isAvailable(): boolean {
    return this.#disabledUntil === 0 || monotonicNow() >= this.#disabledUntil;
  }

  /** Becomes true when this process waits in a single queue that moves fast, and false when any queue moves slowly. */
  get isFast(): boolean {
    return this.#isFast;
  }

  /** Set this to true once the poller receives a notification for every release. */
  set isSubscribed(isSubscribed: boolean) {
    this.#isSubscribed = isSubscribed;
    this.poller.wake();
  }

  /** Like `LeasePoller.wait`, but resolves when it is the entry's turn. */
  async wait(entry: QueueEntry, signal: Signal): Promise<boolean> {
    const entries = this.#waiting.get(entry.key) ?? new Set();
    this.#waiting.set(entry.key, entries.add(entry));
    try {
      const timeLeft = (snapshot: QueueSnapshot) => {
        const delayMs = entry.update(snapshot, this.#isSubscribed);
        this.#recordPace(entry);
        return delayMs;
      };
      const wasHeld = await this.poller.wait(entry.key, signal, timeLeft, () => entry.onReleaseNotification());
      return wasHeld || entry.turn === turns.early;
    } catch (error) {
      void this.leave(entry);
      if (isRetryable(error)) throw error;
      return true;
    } finally {
      const wasWaiting = entries.delete(entry);
      if (wasWaiting && entries.size === 0) this.#waiting.delete(entry.key);
    }
  }

  /** Updates the entry from one read of its queue, without writing its row. Never rejects. */
  async peek(entry: QueueEntry, deadline: number): Promise<void> {
    const snapshots = await this.#trackFailure(this.#rows.read([entry.key], { deadline })).catch(() => {
      void this.leave(entry);
    });
    const snapshot = snapshots?.get(entry.key);
    if (snapshot !== undefined) entry.update(snapshot, this.#isSubscribed);
  }

  /**
   * Removes the entry from its queue. If the claim got the lease (`holdsLease`), the entries that it overtook are
   * deleted too. Never rejects, because entries expire anyway.
   */
  leave(entry: QueueEntry, holdsLease: boolean = false): Promise<void> {
    entry.leaving ??= this.#delete(entry, holdsLease && entry.ahead > 0);
    return entry.leaving;
  }

  /** Wakes the local waiters after this process has released the stored key, unless a notification will wake them. */
  onLocalRelease(key: string): void {
    if (!this.#isSubscribed) this.poller.wake(key);
  }

  #recordPace({ pace }: QueueEntry): void {
    const isFast = this.#isFast ? pace !== "slow" : pace === "fast" && this.#waiting.size === 1;
    if (isFast === this.#isFast) return;
    this.#isFast = isFast;
    this.#onPaceChange();
  }

  async #poll(keys: readonly string[], limits: CallLimits): Promise<ReadonlyMap<string, QueueSnapshot>> {
    const due = keys.flatMap((key) => [...(this.#waiting.get(key) ?? [])].filter((entry) => entry.needsWrite));
    if (due.length > 0) {
      const writing = this.#rows.upsert(due, limits);
      for (const entry of due) entry.recordWrite(writing);
      await writing;
    }
    const snapshots = await this.#rows.read(keys, limits);
    const unflagged = keys.filter((key) => snapshots.get(key)?.isUnflagged && this.#waiting.has(key));
    if (unflagged.length > 0) await this.#rows.flag(unflagged, limits);
    return snapshots;
  }

  async #delete(entry: QueueEntry, hasOvertaken: boolean): Promise<void> {
    if (entry.lastWrite === undefined) return;
    const limits = { deadline: monotonicNow() + leaveTimeoutMs };
    await entry.lastWrite;
    const deletions = [
      this.#rows.leave(entry, limits),
      ...(hasOvertaken ? [this.#rows.deleteAhead(entry, limits)] : []),
    ];
    await Promise.allSettled(deletions.map((deletion) => this.#trackFailure(deletion)));
  }

  /** Passes on the outcome of the call, and disables queueing for a while after a permanent error. */
  async #trackFailure<Result>(call: Promise<Result>): Promise<Result> {
    try {
      return await call;
    } catch (error) {
      if (!isRetryable(error)) this.#disabledUntil = monotonicNow() + disableMs;
      throw error;
    }
  }
}
