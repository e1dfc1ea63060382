import { AsyncResource } from "node:async_hooks";
import type { Emitter } from "../api/emitter.js";
import { callInfo, type LockRequest } from "../api/lock-request.js";
import type { FencingToken } from "../contract/fencing-token.js";
import type { LockProvider } from "../contract/provider.js";
import { TransientMap } from "../collections/transient-map.js";
import { asLockError, LockClosedError, type LockError } from "../errors/errors.js";
import { HoldRegistry } from "../holds/hold-registry.js";
import type { LockHandle } from "../holds/lock-handle.js";
import { monotonicNow } from "../time/clock.js";
import { settledWithin } from "../time/delay.js";
import { beginCall, endCall } from "../time/keep-process-alive.js";
import { onAbort } from "../time/on-abort.js";
import { watchCapacity } from "./capacity.js";
import { enclosingHolds, enclosingSection, type Section } from "./section.js";
import { safeTtl, shortTtl } from "../warnings/short-ttl.js";
import { StatusLookup } from "../warnings/status-lookup.js";
import { PlannedTry } from "./planned-try.js";
import type { FirstAttempt } from "./queued-claim.js";
import { tryOnce } from "./try-once.js";
import { WaitQueue } from "./wait-queue.js";
import { Waiter } from "./waiter.js";

/**
 * The entry point for all acquisitions on one provider. It creates a `Waiter` for each call, picks the path that serves
 * it (see `#start`), and shuts everything down on `close`. It calls the other classes in this folder, and none of them
 * calls it.
 */
export class LockCoordinator {
  readonly provider: LockProvider;
  readonly emitter: Emitter;
  readonly #holds: HoldRegistry;
  readonly #lookup: StatusLookup;
  /** For each key with waiters: its queue, or the single attempt on the fast path. */
  readonly #queues = new TransientMap<string, WaitQueue | FirstAttempt>();
  /** All pending calls, keyed by `Waiter.order`. */
  readonly #waiters = new TransientMap<number, Waiter>();
  /**
   * The async context in which queues send requests. It cannot be the caller's, because a queue outlives the call that
   * created it and serves other calls.
   */
  readonly #outside = new AsyncResource("LOCK_QUEUE");
  #closed = false;
  #hasShortTtl = false;

  constructor(provider: LockProvider, emitter: Emitter) {
    this.provider = provider;
    this.emitter = emitter;
    this.#holds = new HoldRegistry(provider, emitter);
    this.#lookup = new StatusLookup(provider);
  }

  /**
   * Waits for the lock, or re-enters the hold of an enclosing section. With a `waitTimeout` of 0, it makes a single
   * attempt and does not join a queue. It resolves with `undefined` only for `tryAcquire` and `tryWithLock`.
   *
   * `held` lists the locks, apart from those of enclosing sections, that will not be released until this call finishes.
   */
  async acquire(request: LockRequest, held: readonly LockHandle[] = []): Promise<LockHandle | undefined> {
    // A non-reentrant try cannot deadlock, so it treats the hold of its own section like any other holder's.
    const section = request.once && !request.reentrant ? undefined : enclosingSection(this.#holds, request.key);
    if (section?.admits(request) === false) return undefined;
    this.checkOpen(request.key);
    const waiter = new Waiter(request, () => this.#holds.notFree(request));
    this.#waiters.set(waiter.order, waiter);
    beginCall();
    const firstAnswer = this.#holds.latency.isKnown ? undefined : this.#holds.firstAnswer;
    firstAnswer?.expect();
    if (request.ttl < safeTtl && !this.#hasShortTtl) {
      this.#hasShortTtl = true;
      this.emitter.warn(shortTtl(request.key, request.ttl));
    }
    try {
      try {
        if (waiter.waiting) this.#start(waiter, section, held);
      } catch (error) {
        // Fail the waiter instead of throwing, so that its timers are cleared.
        waiter.fail(asLockError(error, request.key));
      }
      const lock = await waiter.outcome;
      if (lock && this.emitter.hears("acquired")) {
        const waited = monotonicNow() - waiter.since;
        this.emitter.emit("acquired", { ...callInfo(request), fencingToken: lock.fencingToken, waited });
      }
      return lock;
    } catch (reason) {
      // The error was created in a timer. Capture the stack here so that it shows the caller.
      if (waiter.overdue !== undefined && reason === waiter.overdue) Error.captureStackTrace(waiter.overdue);
      if (this.emitter.hears("abandoned")) {
        this.emitter.emit("abandoned", { ...callInfo(request), waited: monotonicNow() - waiter.since, reason });
      }
      throw reason;
    } finally {
      endCall();
      firstAnswer?.settle();
      this.#waiters.delete(waiter.order);
    }
  }

  /** Throws the error that `acquire` would throw if an enclosing section holds the key and cannot be re-entered. */
  checkReentry(request: LockRequest): void {
    enclosingSection(this.#holds, request.key)?.admits(request);
  }

  /** Throws `LockClosedError` after `close`. */
  checkOpen(key?: string): void {
    if (this.#closed) throw new LockClosedError(key);
  }

  /**
   * Rejects all waiters and ends the holds as `endHolds` does. Then waits up to `timeoutMs` for pending releases. If
   * the backend does not confirm a release, that lock expires after its ttl.
   */
  async close(grace: number, timeout: number): Promise<void> {
    this.#closed = true;
    this.#lookup.close();
    this.#holds.releases.close();
    // Let non-blocking attempts finish during the grace period. One may already have the lock, and other processes may
    // have skipped the work because of that. Failing it now would leave the work undone.
    this.#refuse((waiter) => grace === 0 || waiter.request.waitTimeout > 0);
    await this.endHolds(grace);
    await this.#holds.releases.finished(timeout);
  }

  /** Notifies a holder in this process of a revocation, so that it does not have to wait for its next renewal. */
  revokeOwn(key: string, fencingToken: FencingToken): void {
    this.#holds
      .of(key)
      .find((hold) => hold.fencingToken === fencingToken)
      ?.keepAlive.loseByForce();
  }

  /**
   * Gives non-blocking attempts and holders `graceMs` to finish. Then rejects the remaining attempts and ends the
   * remaining holds as lost.
   */
  async endHolds(grace: number): Promise<void> {
    const end = monotonicNow() + grace;
    const tries = this.#waiting().map(({ outcome }) => outcome);
    if (tries.length > 0) await settledWithin(grace, tries);
    this.#refuse(() => true);
    await settledWithin(
      Math.max(0, end - monotonicNow()),
      this.#holds.all().map((hold) => new Promise<void>((resolve) => hold.onEnd(resolve))),
    );
    for (const hold of this.#holds.all()) hold.cutOff();
  }

  /** Returns the waiters in arrival order. */
  #waiting(): readonly Waiter[] {
    return this.#waiters.entries().flatMap(([, waiter]) => (waiter.waiting ? waiter : []));
  }

  #refuse(isRefused: (waiter: Waiter) => boolean): void {
    for (const waiter of this.#waiting()) {
      if (isRefused(waiter)) waiter.fail(new LockClosedError(waiter.request.key));
    }
  }

  /** Picks the path for a call: re-entry, a job's attempt, a non-blocking attempt, the fast path, or the queue. */
  #start(waiter: Waiter, section: Section | undefined, held: readonly LockHandle[]): void {
    const { key, waitTimeout, plan } = waiter.request;
    if (section !== undefined) return section.join(waiter);
    if (plan !== undefined) return new PlannedTry(this.#holds, waiter, plan).start();
    if (waitTimeout === 0) {
      void tryOnce(this.#holds, waiter);
      return;
    }
    const capacity = this.provider.capacityFor?.(key);
    if (capacity !== undefined) {
      waiter.outerHolds = [...enclosingHolds(this.#holds), ...held.map(({ hold }) => hold)];
      if (waiter.outerHolds.length > 0) watchCapacity(capacity, waiter, this.#holds, () => this.#waiting());
      // Checking the enclosing locks may have revealed that one is lost. If this call uses that lock's signal, it has
      // just been aborted.
      if (!waiter.waiting) return;
    }
    if (this.#queues.get(key) === undefined && !this.#holds.has(key)) {
      return this.#outside.runInAsyncScope(() => this.#askAlone(waiter));
    }
    const queue = this.#queueOf(key);
    queue.join(waiter);
    this.#outside.runInAsyncScope(() => queue.openClaims());
  }

  /**
   * The fast path for a key that no other call in this process holds or wants. It sends the first attempt without
   * creating a `WaitQueue`, and handles only a timely, valid grant itself. On any other result, and as soon as a second
   * call arrives, a queue adopts the attempt.
   */
  #askAlone(waiter: Waiter): void {
    const { request } = waiter;
    const { key, backendTimeout } = request;
    const attempt: FirstAttempt = { waiter };
    const isAlone = (): boolean => this.#queues.get(key) === attempt;
    const enqueue = (): void => {
      if (isAlone()) this.#queueOf(key);
    };
    this.#queues.set(key, attempt);
    const explain = (): LockError => {
      // Only the queue can tell contention from an outage. Adopting the waiter replaces this function with the queue's.
      enqueue();
      return waiter.explain();
    };
    waiter.servedBy(explain, (took) => {
      this.#queues.delete(key);
      attempt.stopListening?.();
      if (!took && attempt.tracked) this.#holds.releases.abandon(attempt.tracked, backendTimeout);
    });
    const tracked = this.#holds.open(request, { join: true });
    // The provider may have called a listener that ended this wait or started another. The claim has not sent anything
    // yet, so it needs no release.
    if (!isAlone()) return;
    attempt.tracked = tracked;
    const { lost } = tracked.claim;
    if (lost) attempt.stopListening = onAbort(lost, enqueue);
    if (!isAlone()) return;
    attempt.askedAt = monotonicNow();
    attempt.answer = tracked.tryAcquireAfresh(Math.min(waiter.deadline, attempt.askedAt + backendTimeout));
    attempt.answer.then((grant) => {
      if (grant === undefined || !isAlone() || monotonicNow() >= waiter.deadline) return enqueue();
      try {
        tracked.checkCertain(grant);
        waiter.take(() => this.#holds.grant(request, tracked, grant));
      } catch {
        enqueue();
      }
    }, enqueue);
  }

  /** Returns the key's queue, creating it if necessary. A new queue adopts the attempt on the fast path, if any. */
  #queueOf(key: string): WaitQueue {
    const known = this.#queues.get(key);
    if (known instanceof WaitQueue) return known;
    const queue = new WaitQueue(key, this.#holds, this.#lookup, () => this.#queues.delete(key));
    this.#queues.set(key, queue);
    if (known !== undefined) this.#outside.runInAsyncScope(() => queue.adopt(known));
    return queue;
  }
}
