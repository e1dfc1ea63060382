import type { LockRequest } from "../api/lock-request.js";
import type { Grant, TrackedClaim } from "../claims/tracked-claim.js";
import { asLockError, isRetryable, LockBackendError } from "../errors/errors.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import { monotonicNow } from "../time/clock.js";
import { LongWaitWarning } from "../warnings/long-wait-warning.js";
import type { StatusLookup } from "../warnings/status-lookup.js";
import { BackendSilence } from "./backend-silence.js";
import { QueuedClaim, type QueuedClaimListener } from "./queued-claim.js";
import type { Waiter } from "./waiter.js";
import { type GroupClaim, termsOf, WaiterGroup } from "./waiter-group.js";

/**
 * The number of groups that have claims at a time. Thousands of callers with an `owner` each must not be as many claims:
 * on some backends each of them reads the whole queue, or asks again and again.
 */
const mostAsking = 100;

/**
 * The waiters of this process for one key, in groups with the same options. The queue opens claims for the groups, and
 * decides what each answer means. A waiter gets a claim at the backend only when nobody who came before it is without
 * one: so no reader overtakes a writer of the same process.
 */
export class WaitQueue implements QueuedClaimListener<WaiterGroup> {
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
  join(waiter: Waiter): void {
    const { request } = waiter;
    const terms = termsOf(request);
    const group = this.#groups.get(terms) ?? new WaiterGroup(request, terms);
    this.#groups.set(terms, group);
    const explain = () => this.#silence.explain(waiter) ?? this.#holds.notFree(request, this.#holder);
    waiter.servedBy(explain, () => this.#leave(group, waiter));
    group.join(waiter, this.#holds.emitter);
    this.#unserved?.push({ waiter, group });
    this.#silence.watch(group);
  }

  /** Opens claims for the waiters without one, as far as their groups may have more. */
  openClaims(): void {
    for (let group = this.#nextGroup(); group?.mayOpen === true; group = this.#nextGroup()) {
      if (group.claims.length === 0 && this.#asking === mostAsking) return;
      try {
        const claim = new QueuedClaim(this.#holds.open(group.request, { join: true }), group, this);
        if (group.claims.push(claim) === 1) this.#asking += 1;
        if (group.width === 1) this.#holds.addSuccessor(this.#key, claim);
        claim.start();
      } catch (error) {
        group.failAll(asLockError(error, this.#key));
      }
    }
  }

  asking(claim: GroupClaim): number {
    const now = monotonicNow();
    this.#silence.asked(claim, now);
    return Math.min(claim.group.lastDeadline, now + claim.group.request.backendTimeout);
  }

  refused(claim: GroupClaim): void {
    this.#answered(claim);
    this.#holder = claim.tracked.claim.holder;
    if (!this.#contended) {
      this.#contended = true;
      this.#warning ??= new LongWaitWarning(this.#holds, this.#lookup, claim.group.request);
      this.#warning.start();
    }
    claim.group.reportContended(this.#holds.emitter);
  }

  granted(claim: GroupClaim, grant: Grant): void {
    const { group, tracked } = claim;
    this.#answered(claim);
    this.#remove(claim);
    if (!this.#give(group, tracked, grant)) this.#holds.releases.abandon(tracked, group.request.backendTimeout);
  }

  passedOn({ group }: GroupClaim, request: LockRequest, claim: TrackedClaim, grant: Grant): boolean {
    return termsOf(request) === group.terms && this.#isFirst(group) && this.#give(group, claim, grant);
  }

  failed(claim: GroupClaim, error: unknown): void {
    if (isRetryable(error)) this.#reportFailure(claim.group, claim, error);
    else claim.group.failAll(asLockError(error, this.#key));
  }

  /** A failure like any other, after which a new claim takes the place of this one. */
  lost(claim: GroupClaim, cause: unknown): void {
    const { group } = claim;
    const key = this.#key;
    this.#silence.takeOver(claim, group);
    this.#unserved = undefined;
    this.#abandon(claim);
    const error = new LockBackendError(`the session that waited for "${key}" ended`, { key, cause, retryable: true });
    this.#reportFailure(group, undefined, error);
    group.pause(() => this.openClaims());
  }

  #answered(claim: GroupClaim): void {
    claim.group.losses = 0;
    this.#silence.answered(claim);
    this.#silence.answered(claim.group);
  }

  /** `claim`: the one that asks again; `undefined`: the group opens another one. */
  #reportFailure(group: WaiterGroup, claim: GroupClaim | undefined, error: unknown): void {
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
    while (claims.length > waiters.length) this.#abandon(claims.at(-1) as GroupClaim); // there is one: see the condition
    if (waiters.length === 0) {
      this.#silence.answered(group);
      this.#groups.delete(group.terms);
    }
    // The next one gets a claim while this one has the lock: a process that uses it all the time would else go to the end of the queue each time.
    if (this.#groups.size > 0) return this.openClaims();
    this.#warning?.stop();
    this.#done();
  }

  #abandon(claim: GroupClaim): void {
    this.#silence.answered(claim);
    this.#remove(claim);
    claim.stop();
    this.#holds.releases.abandon(claim.tracked, claim.group.request.backendTimeout);
  }

  #remove(claim: GroupClaim): void {
    claim.group.removeClaim(claim);
    if (claim.group.claims.length === 0) this.#asking -= 1;
    this.#holds.removeSuccessor(this.#key, claim);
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
