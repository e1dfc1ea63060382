import type { Grant, TrackedClaim } from "../claims/tracked-claim.js";
import { asLockError, isRetryable, LockBackendError } from "../errors/errors.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import { monotonicNow } from "../time/clock.js";
import { onAbort } from "../time/on-abort.js";
import { LongWaitWarning } from "../warnings/long-wait-warning.js";
import type { StatusLookup } from "../warnings/status-lookup.js";
import { BackendSilence } from "./backend-silence.js";
import { type FirstAttempt, QueuedClaim } from "./queued-claim.js";
import type { Waiter } from "./waiter.js";
import { termsOf, WaiterGroup } from "./waiter-group.js";

/**
 * The number of groups that have claims at a time. Thousands of callers with an `owner` each must not be as many claims:
 * on some backends each of them reads the whole queue, or asks again and again.
 */
const mostAsking = 100;

/**
 * The waiters of this process for one key, in groups with the same options. The queue opens claims for the groups, asks
 * with them, and decides what each answer means. A waiter gets a claim at the backend only when nobody who came before it is without
 * one: so no reader overtakes a writer of the same process.
 */
export class WaitQueue {
  readonly #key: string;
  readonly #holds: HoldRegistry;
  readonly #lookup: StatusLookup;
  readonly #silence: BackendSilence;
  readonly #done: () => void;
  /** By the terms of their calls. */
  readonly #groups = new Map<string, WaiterGroup>();
  /**
   * Those who had no claim when they were looked at last, in the order in which they came. Some have one by now, or have
   * left. `undefined`: somebody has lost a claim, and all have to be looked at.
   */
  #unserved: { readonly waiter: Waiter; readonly group: WaiterGroup }[] | undefined = [];
  /** The number of groups that have claims. */
  #asking = 0;
  #warning: LongWaitWarning | undefined;
  /** True while the claims wait for a holder. */
  #contended = false;
  /** The owner of a holder, if the last refusal told it. */
  #holder: string | undefined;

  /** `done` is called once, when nobody waits any more. The queue is of no use then. */
  constructor(key: string, holds: HoldRegistry, lookup: StatusLookup, done: () => void) {
    this.#key = key;
    this.#holds = holds;
    this.#lookup = lookup;
    this.#silence = new BackendSilence(key, holds.latency, this.#groups);
    this.#done = done;
  }

  /** Adds a waiter. It gets a claim by the next call of `openClaims`. */
  join(waiter: Waiter): WaiterGroup {
    const { request } = waiter;
    const terms = termsOf(request);
    const group = this.#groups.get(terms) ?? new WaiterGroup(request, terms);
    this.#groups.set(terms, group);
    const explain = () => this.#silence.explain(waiter) ?? this.#holds.notFree(request, this.#holder);
    waiter.servedBy(explain, () => this.#leave(group, waiter));
    group.join(waiter, this.#holds.emitter);
    this.#unserved?.push({ waiter, group });
    this.#silence.watch(group);
    return group;
  }

  /** Goes on with an attempt as if this queue had sent it. */
  adopt(attempt: FirstAttempt): void {
    const { waiter, tracked, askedAt, stopListening } = attempt;
    const group = this.join(waiter);
    if (tracked === undefined) return;
    stopListening?.();
    const claim = new QueuedClaim(tracked);
    if (askedAt === undefined) return this.#start(group, claim);
    this.#silence.asked(claim, askedAt);
    // A call from inside the attempt comes before its promise exists. The claim must not ask twice at a time.
    this.#start(group, claim, attempt.answer ?? Promise.resolve().then(() => attempt.answer));
  }

  /** Opens claims for the waiters without one, as far as their groups may have more. */
  openClaims(): void {
    for (let group = this.#nextGroup(); group?.mayOpen === true; group = this.#nextGroup()) {
      if (group.claims.length === 0 && this.#asking === mostAsking) return;
      try {
        this.#start(group, new QueuedClaim(this.#holds.open(group.request, { join: true })));
      } catch (error) {
        group.failAll(asLockError(error, this.#key));
      }
    }
  }

  #start(group: WaiterGroup, claim: QueuedClaim, answer?: Promise<Grant | undefined>): void {
    const { tracked } = claim;
    if (group.claims.push(claim) === 1) this.#asking += 1;
    if (group.width === 1) {
      this.#holds.addSuccessor(group.request, {
        tracked,
        receiveAnswer: (passed) =>
          void passed.then(
            (grant) => grant && this.#serve(group, claim, passed),
            // The claim may hold the lock, and nobody would tell it.
            () => this.#serve(group, claim),
          ),
        receiveClaim: (request, other, grant) =>
          termsOf(request) === group.terms && this.#isFirst(group) && this.#give(group, other, grant),
      });
    }
    const { lost } = tracked.claim;
    if (lost) claim.stopListening = onAbort(lost, () => claim.stopped || this.#lost(group, claim, lost.reason));
    void this.#serve(group, claim, answer);
  }

  /**
   * Asks for the lock and waits for the turn, until the claim holds the lock or is stopped. A further call for the same
   * claim takes the place of this one. `sent`: the answer to an attempt that is on its way. Never rejects.
   */
  async #serve(group: WaiterGroup, claim: QueuedClaim, sent?: Promise<Grant | undefined>): Promise<void> {
    if (claim.stopped) return;
    for (const round = claim.interrupt(); claim.round === round; sent = undefined) {
      try {
        const grant = await (sent ?? this.#ask(group, claim));
        if (claim.round !== round) return;
        if (grant !== undefined) return this.#granted(group, claim, grant);
        this.#refused(group, claim);
        if (!claim.stopped) await claim.waitTurn();
        const pause = claim.round === round ? claim.poll() : undefined;
        if (pause !== undefined) await pause;
      } catch (error) {
        if (claim.round !== round) return;
        if (isRetryable(error)) this.#reportFailure(group, claim, error);
        else group.failAll(asLockError(error, this.#key));
        if (!claim.stopped) await claim.backOff();
      }
    }
  }

  #ask({ lastDeadline, request }: WaiterGroup, claim: QueuedClaim): Promise<Grant | undefined> | undefined {
    const now = monotonicNow();
    this.#silence.asked(claim, now);
    // That may have ended the last wait.
    if (claim.stopped) return undefined;
    return claim.tracked.tryAcquireAfresh(Math.min(lastDeadline, now + request.backendTimeout));
  }

  #refused(group: WaiterGroup, claim: QueuedClaim): void {
    this.#answered(group, claim);
    this.#holder = claim.tracked.claim.holder;
    if (!this.#contended) {
      this.#contended = true;
      this.#warning ??= new LongWaitWarning(this.#holds, this.#lookup, group.request);
      this.#warning.start();
    }
    group.reportContended(this.#holds.emitter);
  }

  /** Throws for a grant that came too late: another attempt starts the lease anew. */
  #granted(group: WaiterGroup, claim: QueuedClaim, grant: Grant): void {
    const { tracked } = claim;
    tracked.checkCertain(grant);
    this.#answered(group, claim);
    this.#remove(group, claim);
    if (!this.#give(group, tracked, grant)) this.#holds.releases.abandon(tracked, group.request.backendTimeout);
  }

  /** The session of the claim ended. That is a failure like any other, after which a new claim takes the place of this one. */
  #lost(group: WaiterGroup, claim: QueuedClaim, cause: unknown): void {
    const key = this.#key;
    this.#silence.takeOver(claim, group);
    this.#unserved = undefined;
    this.#abandon(group, claim);
    const error = new LockBackendError(`the session that waited for "${key}" ended`, { key, cause, retryable: true });
    this.#reportFailure(group, undefined, error);
    group.pause(() => this.openClaims());
  }

  #answered(group: WaiterGroup, claim: QueuedClaim): void {
    group.losses = 0;
    this.#silence.answered(claim);
    this.#silence.answered(group);
  }

  /** `claim`: the one that asks again; `undefined`: the group opens another one. */
  #reportFailure(group: WaiterGroup, claim: QueuedClaim | undefined, error: unknown): void {
    // A call that ends because nobody waits longer for its answer has not failed.
    for (const waiter of group.waiters.slice()) if (waiter.deadline <= monotonicNow()) waiter.timeOut();
    // Who left with the last of them asks no more, and would seem to wait for an answer for ever.
    if (claim ? !claim.stopped : group.waiters.length > 0) this.#silence.failed(claim ?? group, error);
    this.#holds.reportFailure(group.request, error);
    this.#silence.failOverdue();
  }

  /** Gives the lock to the first waiter that still wants it. Returns false if nobody does. */
  #give({ waiters }: WaiterGroup, claim: TrackedClaim, grant: Grant): boolean {
    this.#contended = false;
    // Whoever does not take it has left.
    for (let first = waiters[0]; first !== undefined; first = waiters[0]) {
      const { request } = first;
      if (first.take(() => this.#holds.grant(request, claim, grant))) return true;
    }
    return false;
  }

  #leave(group: WaiterGroup, waiter: Waiter): void {
    const { waiters, claims } = group;
    group.leave(waiter);
    // The youngest claim goes: the earlier places are worth more.
    while (claims.length > waiters.length) this.#abandon(group, claims.at(-1) as QueuedClaim); // there is one: see the condition
    if (waiters.length === 0) {
      this.#silence.answered(group);
      this.#groups.delete(group.terms);
    }
    // The next one gets a claim while this one has the lock: a process that uses it all the time would else go to the end of the queue each time.
    if (this.#groups.size > 0) return this.openClaims();
    this.#warning?.stop();
    this.#done();
  }

  #abandon(group: WaiterGroup, claim: QueuedClaim): void {
    this.#silence.answered(claim);
    this.#remove(group, claim);
    this.#holds.releases.abandon(claim.tracked, group.request.backendTimeout);
  }

  #remove(group: WaiterGroup, claim: QueuedClaim): void {
    claim.stop();
    group.removeClaim(claim);
    if (group.claims.length === 0) this.#asking -= 1;
    this.#holds.removeSuccessor(this.#key, claim.tracked);
  }

  /** True if nobody in the other groups has waited longer than the first waiter of this one. */
  #isFirst({ waiters: [first] }: WaiterGroup): boolean {
    if (first === undefined) return false;
    for (const { waiters } of this.#groups.values()) if ((waiters[0]?.order ?? first.order) < first.order) return false;
    return true;
  }

  /** Returns the group of the first waiter without a claim. */
  #nextGroup(): WaiterGroup | undefined {
    this.#unserved ??= [...this.#groups.values()]
      .flatMap((group) => group.waiters.map((waiter) => ({ waiter, group })))
      .toSorted((one, other) => one.waiter.order - other.waiter.order);
    for (let first = this.#unserved[0]; first !== undefined; first = this.#unserved[0]) {
      if (first.group.lacksClaimFor(first.waiter)) return first.group;
      this.#unserved.shift();
    }
    return undefined;
  }
}
