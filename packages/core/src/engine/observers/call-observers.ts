import { AsyncResource } from "node:async_hooks";
import { callInfo, type LockRequest } from "../../api/lock-request.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import type { LockHandle } from "../holds/lock-handle.js";
import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";
import { DeadlockWatch } from "./deadlock-watch.js";
import { SelfDeadlockWarning } from "./self-deadlock.js";
import type { ContentionObserver, Waiter } from "../waiting/waiter.js";

const checkIntervalMs = 1_000;
/** With a ttl below this, most leases expire during a 50 ms pause, such as a garbage collection. */
const minSafeTtlMs = 100;

/** Everything that only watches the calls of one `Locks`: events, warnings and the search for deadlocks. */
export class CallObservers implements ContentionObserver {
  readonly #holds: HoldRegistry;
  readonly #pendingWaiters: () => readonly Waiter[];
  readonly #selfDeadlock: SelfDeadlockWarning;
  readonly #deadlocks: DeadlockWatch;
  /** Runs from the first contention until no call is pending, so a free lock does not pay for it. */
  #timer: DeadlineTimer | undefined;
  /** The timer outlives the call that starts it, so it must not run in that call's async context. */
  readonly #context = new AsyncResource("LOCK_OBSERVERS");
  #pendingCount = 0;
  #hasWarnedOfShortTtl = false;

  constructor(holds: HoldRegistry, pendingWaiters: () => readonly Waiter[]) {
    this.#holds = holds;
    this.#pendingWaiters = pendingWaiters;
    this.#selfDeadlock = new SelfDeadlockWarning(holds);
    this.#deadlocks = new DeadlockWatch(holds);
  }

  started(waiter: Waiter): void {
    const { request } = waiter;
    this.#pendingCount += 1;
    this.#deadlocks.recordStart(waiter);
    if (request.ttl >= minSafeTtlMs || this.#hasWarnedOfShortTtl) return;
    this.#hasWarnedOfShortTtl = true;
    const message = `"${request.key}" has a ttl of ${request.ttl} ms, so an ordinary garbage collection pause can make it expire. Durations are in milliseconds: for 30 seconds, write 30000.`;
    this.#holds.emitter.warn({ code: "SHORT_TTL", message, key: request.key });
  }

  /** A call behind others of this process may never be refused itself, so each check looks at all pending calls. */
  contended({ request, isWaiting }: Waiter): void {
    if (this.#timer === undefined && isWaiting && request.waitTimeout > 0) {
      this.#timer = new DeadlineTimer(() => this.#check(), { background: true });
      this.#context.runInAsyncScope(() => this.#timer?.set(monotonicNow() + checkIntervalMs));
    }
    const { emitter } = this.#holds;
    if (emitter.hasListeners("contended")) emitter.emit("contended", callInfo(request));
  }

  acquired({ request, since, isReentry }: Waiter, { key, fencingToken, hold }: LockHandle): void {
    const { emitter, ignoredTtl } = this.#holds;
    // A reentrant call shares the ttl of the enclosing hold on every backend.
    if (request.givenTtl > 0 && !isReentry) ignoredTtl.check(hold.tracked.claim, request, request.givenTtl);
    if (!emitter.hasListeners("acquired")) return;
    emitter.emit("acquired", { ...callInfo(request), key, fencingToken, waited: monotonicNow() - since });
  }

  abandoned({ request, since }: Waiter, reason: unknown): void {
    const { emitter } = this.#holds;
    if (!emitter.hasListeners("abandoned")) return;
    emitter.emit("abandoned", { ...callInfo(request), waited: monotonicNow() - since, reason });
  }

  /** Observes a call that an overload has refused before it became a waiter, and passes its rejection on. */
  refused(request: LockRequest, refusal: Promise<never>): Promise<never> {
    const { emitter } = this.#holds;
    if (!emitter.hasListeners("abandoned")) return refusal;
    return refusal.catch((reason: unknown) => {
      emitter.emit("abandoned", { ...callInfo(request), waited: 0, reason });
      throw reason;
    });
  }

  ended(waiter: Waiter): void {
    this.#pendingCount -= 1;
    if (this.#timer === undefined) return;
    this.#deadlocks.recordEnd(waiter);
    if (this.#pendingCount > 0) return;
    this.#timer.clear();
    this.#timer = undefined;
    // A hold that has ended no longer encloses its call, so only a check finds its note.
    this.#deadlocks.check([]);
  }

  #check(): void {
    this.#timer?.set(monotonicNow() + checkIntervalMs);
    const waiters = this.#pendingWaiters();
    this.#selfDeadlock.check(waiters);
    this.#deadlocks.check(waiters);
  }
}
