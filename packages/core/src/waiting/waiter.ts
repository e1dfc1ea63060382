import { AsyncResource } from "node:async_hooks";
import type { Emitter } from "../api/emitter.js";
import { callInfo, type LockRequest } from "../api/lock-request.js";
import { asLockError, type LockError } from "../errors/errors.js";
import type { Hold } from "../holds/hold.js";
import type { LockHandle } from "../holds/lock-handle.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { onAbort } from "../time/on-abort.js";

/**
 * One call that waits for a lock. It ends at its deadline, at once when its signal aborts, or with the answer of the
 * backend.
 */
export class Waiter {
  static #count = 0;
  /** Smaller than that of every waiter that came later. */
  readonly order: number = Waiter.#count++;
  readonly request: LockRequest;
  /** Monotonic ms at which the wait began. */
  readonly since: number = monotonicNow();
  /** Monotonic ms; `Infinity` for a call with `waitTimeout` 0, which lasts as long as its one try. */
  readonly deadline: number;
  /** Resolves with the lock, or with `undefined` when a call that does not wait found the lock taken. */
  readonly outcome: Promise<LockHandle | undefined>;
  /** True until the outcome is certain. */
  waiting = true;
  /** Called once, in the same step in which the outcome becomes certain. */
  left: ((took: boolean) => void) | undefined;
  /** The holds that cannot end before this wait does, as far as that is known. */
  outerHolds: readonly Hold[] = [];
  /** Makes the error of a wait whose time is over now. */
  explain: () => LockError;
  /** The error with which the wait ended because its time was over. */
  overdue: LockError | undefined;
  #contended = false;
  // What a hold does later, it does in the async context that asked for it.
  readonly #context = new AsyncResource("LOCK_WAITER");
  /** Left out where the wait has no deadline. */
  #timer: DeadlineTimer | undefined;
  // The constructor of `outcome` sets them.
  #resolve!: (lock: LockHandle | undefined) => void;
  #reject!: (reason: unknown) => void;
  #stopListening: (() => void) | undefined;

  constructor(request: LockRequest, explain: () => LockError) {
    this.request = request;
    this.explain = explain;
    this.deadline = request.waitTimeout === 0 ? Number.POSITIVE_INFINITY : this.since + request.waitTimeout;
    this.outcome = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    if (this.deadline !== Number.POSITIVE_INFINITY) {
      this.#timer = new DeadlineTimer(() => this.timeOut(), { background: false });
      this.#timer.set(this.deadline);
    }
    if (request.signal) this.#stopListening = onAbort(request.signal, () => this.fail(request.signal?.reason));
  }

  /** Sets `explain` and `left`. Callers do not assign their functions themselves: CONTRIBUTING.md says why. */
  servedBy(explain: () => LockError, left: (took: boolean) => void): void {
    this.explain = explain;
    this.left = left;
  }

  /** Reports that the lock was not free, once for each waiter. */
  reportContended(emitter: Emitter): void {
    if (this.#contended) return;
    this.#contended = true;
    if (emitter.hears("contended")) emitter.emit("contended", callInfo(this.request));
  }

  /**
   * Ends the wait with the lock that `grant` makes. Returns false, and makes none, if the wait is over, even if no
   * timer had a chance yet to end it.
   */
  take(grant: () => LockHandle): boolean {
    if (this.waiting && monotonicNow() >= this.deadline) this.timeOut();
    if (!this.waiting) return false;
    try {
      const lock = this.#context.runInAsyncScope(grant);
      return this.#end(this.#resolve, lock, true);
    } catch (error) {
      this.fail(asLockError(error, this.request.key));
      return false;
    }
  }

  /** Ends a call that does not wait, because the lock is not free. */
  refuse(): void {
    if (this.request.once) this.#end(this.#resolve, undefined);
    else this.timeOut();
  }

  /** Ends the wait with an error. */
  fail(reason: unknown): void {
    this.#end(this.#reject, reason);
  }

  /** Ends the wait because its time is over. */
  timeOut(): void {
    this.overdue ??= this.explain();
    this.fail(this.overdue);
  }

  #end<Value>(settle: (value: Value) => void, value: Value, took = false): boolean {
    if (!this.waiting) return false;
    this.waiting = false;
    this.#timer?.clear();
    this.#stopListening?.();
    settle(value);
    this.left?.(took);
    return true;
  }
}
