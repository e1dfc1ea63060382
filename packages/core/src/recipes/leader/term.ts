import type { Lock } from "../../api/lock.js";
import { awaitConfirmation } from "../../engine/claims/background-releases.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import type { Signal } from "../../contract/signal.js";
import { isLockError } from "../../errors/classify.js";
import { LockLostError } from "../../errors/errors.js";
import { messageOf } from "../../errors/masked.js";
import { fieldOf } from "../../errors/thrown-values.js";
import { LockHandle } from "../../engine/holds/lock-handle.js";
import { runInSection } from "../../engine/waiting/reentry/section.js";
import { warnProcess } from "../../api/process-warning.js";
import { isOwnLock } from "../../engine/holds/own-lock.js";
import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";
import { delay } from "../../time/delay.js";
import { onAbort } from "../../time/on-abort.js";
import type { TermOutcome } from "./backoff.js";
import type { Settings } from "./leader-options.js";

/** The work of a leader. It runs until `term.signal` aborts, and the term ends when its promise settles. */
export type LeaderTask = (term: LockTerm) => PromiseLike<unknown>;

/** A period during which this process is the leader. */
export interface Term {
  /**
   * Increases with every term, across all processes. A resource that checks it can reject writes from a former leader.
   */
  readonly fencingToken: FencingToken;
  /**
   * Aborts at every end of the term. For a task, it also aborts when the campaign is stopped or `close` is called.
   * Unless this process is stalled, it aborts before another process can become the leader. After a loss, the lock
   * keeps others out until `resign`, for at most `ttl` minus `renewDeadline`, unless it has expired or was evicted.
   */
  readonly signal: Signal;
  /** Throws `LockLostError` unless the term is certain to last for another `marginMs`. */
  throwIfOver(marginMs?: number): void;
  /** Ends the term. Idempotent, and called automatically at the end of each iteration over `terms()`. */
  resign(): Promise<void>;
}

/** The term that `leader` yields. Code that checks a `Lock` for its loss can check it in the same way. */
export interface LockTerm extends Term {
  /** The same as `throwIfOver`. */
  throwIfLost(marginMs?: number): void;
  /** The milliseconds for which the term is certain to last. 0 once it is over. */
  certainFor(): number;
}

/** After a pause of the process, a task can notice its loss before the signal has aborted, so this reads the clock. */
export function isStillLeading(term: LockTerm): boolean {
  return !term.signal.aborted && term.certainFor() > 0;
}

/** The implementation of `LockTerm`. It renews its lock, and ends when `renewDeadline` passes without a renewal. */
export class LeaderTerm implements LockTerm {
  readonly #lock: Lock;
  readonly #settings: Settings;
  /** The public `signal`. It aborts with `#ended`, or earlier if a task should wind down while it still leads. */
  readonly #stopWork = new AbortController();
  /** Aborts however the term ends, including `resign`, and stops the renewal loop. */
  readonly #ended = new AbortController();
  readonly #stopListening: () => void = () => {};
  /** Releases the lock of a term that has ended, if its work takes too long to stop. */
  readonly #releaseTimer = new DeadlineTimer(
    () => {
      void this.#lock.release();
    },
    { background: true },
  );
  /**
   * When the last successful renewal was sent. The term tracks this itself, because a session can outlive
   * `renewDeadline` without a renewal.
   */
  #renewedAt = monotonicNow();
  #isRenewing = false;
  /** Set if the term has ended without `resign`. */
  #loss: unknown;

  /** Runs the task of a term, and warns of each end that the application has not asked for. Never rejects. */
  static async run(term: LeaderTerm, task: LeaderTask, stop: Signal): Promise<TermOutcome> {
    const [lock, { signal }] = [term.#lock, term];
    const startedAt = monotonicNow();
    let endedAt: number | undefined;
    const warn = (why: string, error?: unknown): void => {
      const message = `The leader of "${lock.key}" stepped down, because ${why}`;
      const notice = { code: "STEPPED_DOWN", message, key: lock.key, error };
      if (isOwnLock(lock)) lock.hold.context.emitter.warn(notice);
      else warnProcess(notice);
    };
    // Do not wait for the task, which may hang.
    onAbort(signal, () => {
      endedAt = monotonicNow();
      if (signal.reason === term.#loss) warn(messageOf(term.#loss), term.#loss);
    });
    const unsubscribe = onAbort(stop, () => term.#stopWork.abort(stop.reason));
    try {
      // A task may wait for the event "abort", so it must not start with a signal that has aborted.
      if (!signal.aborted) await (lock instanceof LockHandle ? runInSection(lock, () => task(term)) : task(term));
      if (!signal.aborted) warn("its task returned. Keep the task running until term.signal aborts.");
    } catch (error) {
      const isAbort = error === signal.reason || fieldOf(error, "name") === "AbortError";
      const isEndOfTerm = isLockError(error, "LOCK_LOST") && error.key === lock.key;
      const isOrderlyStop = signal.aborted && (isAbort || isEndOfTerm || isLockError(error, "LOCK_CLOSED"));
      if (!isOrderlyStop) warn(`its task failed: ${messageOf(error)}`, error);
    }
    unsubscribe();
    return { hasFailed: isStillLeading(term), lastedMs: (endedAt ?? monotonicNow()) - startedAt };
  }

  constructor(lock: Lock, settings: Settings) {
    this.#lock = lock;
    this.#settings = settings;
    this.#stopListening = onAbort(lock.signal, () => this.#end(lock.signal.reason));
    void this.#renewLoop();
  }

  get fencingToken(): FencingToken {
    return this.#lock.fencingToken;
  }

  get signal(): Signal {
    return this.#stopWork.signal;
  }

  throwIfOver(marginMs = 0): void {
    if (this.#loss !== undefined) throw this.#loss as LockLostError;
    this.#lock.throwIfLost(marginMs);
    const { renewDeadline } = this.#settings;
    if (this.#remainingMs > marginMs) return;
    const sinceRenewalMs = Math.ceil(renewDeadline - this.#remainingMs);
    throw new LockLostError(
      this.#lock.key,
      `was renewed ${sinceRenewalMs} ms ago, and the renew deadline is ${renewDeadline} ms`,
    );
  }

  throwIfLost(marginMs?: number): void {
    this.throwIfOver(marginMs);
  }

  certainFor(): number {
    return this.#ended.signal.aborted ? 0 : Math.max(0, Math.min(this.#remainingMs, this.#lock.certainFor()));
  }

  async resign(): Promise<void> {
    this.#stopListening();
    this.#ended.abort();
    this.#releaseTimer.clear();
    this.#stopWork.abort(new LockLostError(this.#lock.key, "was given up"));
    await awaitConfirmation(this.#lock.release());
  }

  /** How much longer the term lasts without another renewal. */
  get #remainingMs(): number {
    return this.#renewedAt + this.#settings.renewDeadline - monotonicNow();
  }

  async #renewLoop(): Promise<void> {
    for (;;) {
      const delayMs = Math.min(this.#settings.retry, Math.max(1, this.#remainingMs));
      await delay(delayMs, { background: true, signal: this.#ended.signal });
      if (this.#ended.signal.aborted) return;
      void this.#renew();
      try {
        this.throwIfOver();
      } catch (error) {
        this.#end(error);
      }
    }
  }

  /** Renews the lock, with at most one request in flight, so that requests do not pile up on an unresponsive server. */
  async #renew(): Promise<void> {
    if (this.#isRenewing) return;
    this.#isRenewing = true;
    const sentAt = monotonicNow();
    try {
      await this.#lock.extend();
      this.#renewedAt = sentAt;
    } catch {
      // `#renewedAt` stays unchanged, so the term ends at `renewDeadline` if the failures continue.
    }
    this.#isRenewing = false;
  }

  /** Steps down, but keeps the lock, because the next leader must not start while this one is still stopping. */
  #end(reason: unknown): void {
    this.#stopListening();
    this.#ended.abort();
    // Work that hangs gets the time that its lease would leave it in an outage, unless `close` sets the limit. A
    // listener may resign at once.
    const isClosing = isOwnLock(this.#lock) && this.#lock.hold.state === "stopping";
    if (!isClosing) this.#releaseTimer.set(monotonicNow() + this.#settings.lease - this.#settings.renewDeadline);
    this.#loss = reason;
    this.#stopWork.abort(reason);
  }
}
