import type { LockRequest } from "../api/lock-request.js";
import type { Signal } from "../contract/signal.js";
import { LockClosedError } from "../errors/errors.js";
import { holdsInBlocks } from "./holds/blocks.js";
import { HoldCloser } from "./holds/hold-closer.js";
import type { HoldRegistry } from "./holds/hold-registry.js";
import { monotonicNow } from "../time/clock.js";
import { settledWithin } from "../time/delay.js";
import { enclosingHolds } from "./waiting/reentry/section.js";
import type { Waiter } from "./waiting/waiter.js";
import { warnIfNotReleased } from "./warnings/not-released.js";
import type { StatusLookup } from "./warnings/status-lookup.js";

/** The engine's part of `Locks.close`: which calls are still accepted, and how the waiters and the holds end. */
export class Closing {
  readonly #holds: HoldRegistry;
  readonly #lookup: StatusLookup;
  readonly #closer: HoldCloser;
  readonly #pendingWaiters: () => readonly Waiter[];
  #state: "open" | "closing" | "closed" = "open";
  /** True while the grace period of `close` lets running tasks make further calls. */
  #isInGrace = false;

  constructor(holds: HoldRegistry, lookup: StatusLookup, pendingWaiters: () => readonly Waiter[]) {
    this.#holds = holds;
    this.#lookup = lookup;
    this.#closer = new HoldCloser(holds);
    this.#pendingWaiters = pendingWaiters;
  }

  get hasBegun(): boolean {
    return this.#state !== "open";
  }

  /** Throws `LockClosedError` after `close`, unless a running task makes the call during the grace period. */
  checkOpen(key?: string, method?: string): void {
    if (this.#state !== "open" && !this.#admitsTask()) throw new LockClosedError(key, method);
  }

  /** Like `checkOpen`, but accepts the requests that are allowed while a `close` with a grace period runs. */
  checkOpenFor(request: LockRequest): void {
    if (!this.#isOpenFor(request)) throw new LockClosedError(request.key);
  }

  /** Call this in the async context of the request's caller. */
  #isOpenFor({ internal, detached }: LockRequest): boolean {
    if (this.#state === "open") return true;
    return (this.#state === "closing" && internal.isAllowedWhileClosing === true) || (!detached && this.#admitsTask());
  }

  #admitsTask(): boolean {
    return this.#isInGrace && enclosingHolds(this.#holds, true).length > 0;
  }

  /** Tells `close` that it has to end at the monotonic time `at`, or earlier. */
  limitTo(at: number): void {
    this.#closer.limitTo(at);
  }

  /**
   * Rejects the waiters outside running tasks, and ends the holds as `endHolds` does. Then waits up to `timeoutMs` for
   * pending releases. If the backend does not confirm a release, it warns, and that lock expires after its ttl. The
   * signal ends all waits.
   */
  async close(graceMs: number, timeoutMs: number, signal: Signal): Promise<void> {
    this.#state = graceMs > 0 ? "closing" : "closed";
    this.#isInGrace = graceMs > 0;
    this.#lookup.close();
    this.#holds.releases.close();
    // Let non-blocking attempts finish during the grace period. An attempt may already hold the lock, and other
    // processes may therefore have skipped the work. Failing the attempt now would leave the work undone.
    this.#rejectWaiters((waiter) => graceMs === 0 || waiter.request.waitTimeout > 0);
    void this.endHolds(graceMs, signal);
    await this.#closer.waitForStop(signal);
    await this.#holds.releases.drain(timeoutMs, signal);
    this.#state = "closed";
    this.#rejectWaiters(() => true);
    await warnIfNotReleased(this.#holds, this.#closer.unstopped);
  }

  /**
   * Gives non-blocking attempts and holders `graceMs` to finish. Then rejects the remaining calls and ends the
   * remaining holds as lost, except that those in a cooldown are released. Running work keeps its lock while it stops.
   */
  async endHolds(graceMs: number, signal: Signal): Promise<void> {
    const deadline = monotonicNow() + graceMs;
    // Look again after each wait, because a task may have taken further locks, which can outlast its own.
    for (let isBusy = true; isBusy;) {
      const tries = this.#pendingWaiters().filter(({ request }) => request.waitTimeout === 0);
      const work = tries.length > 0 ? tries.map(({ outcome }) => outcome) : this.#closer.endsWithin(graceMs, deadline);
      const isSettled = await settledWithin(Math.max(0, deadline - monotonicNow()), work, { signal });
      isBusy = isSettled && work.length > 0;
    }
    // The refusals and the aborts happen in one turn. A job that was refused a lock before its own signal aborted would
    // fail as an ordinary run, and use up its tick.
    this.#isInGrace = false;
    this.#rejectWaiters(() => true);
    this.#closer.stopAll();
  }

  /**
   * A task or a block that calls `close` would wait for itself. But its lock must stay, because the caller may only have
   * inherited its async context, as a signal handler does. So this waits for everything else, and resolves with true if
   * such work is then still running. It resolves with false at once for any other caller.
   */
  async waitForOthers(timeoutMs: number, signal: Signal): Promise<boolean> {
    const inBlocks = holdsInBlocks().filter(({ context }) => context === this.#holds);
    const callersHolds = new Set([...enclosingHolds(this.#holds, true), ...inBlocks]);
    if (callersHolds.size === 0) return false;
    await this.#closer.waitForOthers(signal, callersHolds);
    await this.#holds.releases.settle(timeoutMs, signal);
    return callersHolds.values().some((hold) => hold.hasTimeToStop);
  }

  /** Reports the failure of a shutdown whose caller has gone on. */
  warnOfFailure(error: unknown): void {
    const message = "The provider failed to close, after close() had resolved inside a task or a block.";
    this.#holds.emitter.warn({ code: "FAILED_IN_SHUTDOWN", message, error });
  }

  #rejectWaiters(shouldReject: (waiter: Waiter) => boolean): void {
    for (const waiter of this.#pendingWaiters()) {
      // Whether a call belongs to a running task depends on its own async context, not on that of `close`.
      waiter.runInContext(() => {
        if (this.#isOpenFor(waiter.request)) return;
        if (shouldReject(waiter)) waiter.fail(new LockClosedError(waiter.request.key));
      });
    }
  }
}
