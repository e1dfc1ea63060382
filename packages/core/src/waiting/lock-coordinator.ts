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
 * Brings calls, waiters and holds of one provider together. It calls the other parts of this folder; none of them calls
 * it.
 */
export class LockCoordinator {
  readonly provider: LockProvider;
  readonly emitter: Emitter;
  readonly #holds: HoldRegistry;
  readonly #lookup: StatusLookup;
  readonly #queues = new TransientMap<string, WaitQueue | FirstAttempt>();
  /** By their order. */
  readonly #waiters = new TransientMap<number, Waiter>();
  /** The async context of all requests for waiters: a queue outlives the call that opened it, and serves others. */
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
   * Waits for the lock, or for a share in the hold of the section around the call. With `waitTimeout` 0 it makes one
   * attempt, which leaves no place in a queue. Resolves with `undefined` for a request with `once` only. `held`: the
   * locks that cannot end before this call does, beside those of the sections around it.
   */
  async acquire(request: LockRequest, held: readonly LockHandle[] = []): Promise<LockHandle | undefined> {
    // For a single try, the hold of its own section is one like any other.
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
        // The timers of the waiter end with it.
        waiter.fail(asLockError(error, request.key));
      }
      const lock = await waiter.outcome;
      if (lock && this.emitter.hears("acquired")) {
        const waited = monotonicNow() - waiter.since;
        this.emitter.emit("acquired", { ...callInfo(request), fencingToken: lock.fencingToken, waited });
      }
      return lock;
    } catch (reason) {
      // The error was made in a timer: here the stack names the caller.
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

  /** Throws as `acquire` would for a call that the section around it does not admit. */
  checkReentry(request: LockRequest): void {
    enclosingSection(this.#holds, request.key)?.admits(request);
  }

  /** Throws `LockClosedError` after `close`. */
  checkOpen(key?: string): void {
    if (this.#closed) throw new LockClosedError(key);
  }

  /**
   * Ends every wait, and the holds as `endHolds` does. Then waits up to `timeout` ms for releases on their way. A hold whose end a silent backend does not confirm ends by its ttl.
   */
  async close(grace: number, timeout: number): Promise<void> {
    this.#closed = true;
    this.#lookup.close();
    this.#holds.releases.close();
    // A single try may have the lock already, and others were refused for that: if it failed now, nobody would do the work.
    this.#refuse((waiter) => grace === 0 || waiter.request.waitTimeout > 0);
    await this.endHolds(grace);
    await this.#holds.releases.finished(timeout);
  }

  /** Tells a holder of this process that its hold was revoked: it need not wait for its next renewal. */
  revokeOwn(key: string, fencingToken: FencingToken): void {
    this.#holds
      .of(key)
      .find((hold) => hold.fencingToken === fencingToken)
      ?.keepAlive.loseByForce();
  }

  /** Gives single tries and holds `grace` ms. Then it refuses the tries that remain, and ends the holds as lost. */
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

  /** Who came first comes first. */
  #waiting(): readonly Waiter[] {
    return this.#waiters.entries().flatMap(([, waiter]) => (waiter.waiting ? waiter : []));
  }

  #refuse(isRefused: (waiter: Waiter) => boolean): void {
    for (const waiter of this.#waiting()) if (isRefused(waiter)) waiter.fail(new LockClosedError(waiter.request.key));
  }

  #start(waiter: Waiter, section: Section | undefined, held: readonly LockHandle[]): void {
    const { key, waitTimeout, plan } = waiter.request;
    if (section !== undefined) return section.join(waiter);
    if (plan !== undefined) return new PlannedTry(this.#holds, waiter, plan).start();
    if (waitTimeout === 0) return void tryOnce(this.#holds, waiter);
    const capacity = this.provider.capacityFor?.(key);
    if (capacity !== undefined) {
      waiter.outerHolds = [...enclosingHolds(this.#holds), ...held.map(({ hold }) => hold)];
      if (waiter.outerHolds.length > 0) watchCapacity(capacity, waiter, this.#holds, () => this.#waiting());
      // Looking at the locks around it may have shown that one of them, whose signal the call has, is lost.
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
   * Asks for a lock that nobody else in this process holds or wants. A free lock needs no more. In any other case, and as
   * soon as a second call comes, a queue goes on with the attempt.
   */
  #askAlone(waiter: Waiter): void {
    const { request } = waiter;
    const { key, backendTimeout } = request;
    const attempt: FirstAttempt = { waiter };
    const isAlone = (): boolean => this.#queues.get(key) === attempt;
    const enqueue = (): void => void (isAlone() && this.#queueOf(key));
    this.#queues.set(key, attempt);
    const explain = (): LockError => {
      // The queue knows whether the backend is to blame, and gives the waiter its own function.
      enqueue();
      return waiter.explain();
    };
    waiter.servedBy(explain, (took) => {
      this.#queues.delete(key);
      attempt.stopListening?.();
      if (!took && attempt.tracked) this.#holds.releases.abandon(attempt.tracked, backendTimeout);
    });
    const tracked = this.#holds.open(request, { join: true });
    // A claim that was only made has had no effect.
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

  #queueOf(key: string): WaitQueue {
    const known = this.#queues.get(key);
    if (known instanceof WaitQueue) return known;
    const queue = new WaitQueue(key, this.#holds, this.#lookup, () => this.#queues.delete(key));
    this.#queues.set(key, queue);
    if (known !== undefined) this.#outside.runInAsyncScope(() => queue.adopt(known));
    return queue;
  }
}
