import type { AsyncResource } from "node:async_hooks";
import type { KeyChoice, Priority } from "../../../api/internal-options.js";
import type { LockRequest } from "../../../api/lock-request.js";
import { timeoutError } from "../../../api/timeout-error.js";
import { insertInOrder, positionOf } from "../../../collections/insert-in-order.js";
import { removeItem } from "../../../collections/remove-item.js";
import type { TransientMap } from "../../../collections/transient-map.js";
import { asLockError, isLockError, isRetryable } from "../../../errors/classify.js";
import type { LockError } from "../../../errors/lock-error.js";
import { monotonicNow } from "../../../time/clock.js";
import { DeadlineTimer } from "../../../time/deadline-timer.js";
import type { HoldRegistry } from "../../holds/hold-registry.js";
import type { LockHandle } from "../../holds/lock-handle.js";
import type { StatusLookup } from "../../warnings/status-lookup.js";
import { Contention } from "../queue/contention.js";
import { isReplyOverdue } from "../queue/outage-detector.js";
import { priorityOf } from "../priority.js";
import { StandIn } from "./stand-in.js";
import type { CreateHandle, Waiter } from "../waiter.js";
import { groupKeyOf } from "../queue/waiter-group.js";

/** While no key is granted, the queue waits for one more key this often, because any one holder may have crashed. */
const maxStaggerMs = 250;
/** How many keys it waits for beyond one for each call. Each wait takes a queue entry, or even a connection. */
const maxExtraWaits = 7;
/** When it may wait for no more keys, it tries this many of the others at each step instead. */
const triesPerStep = 16;

/** What the choice queues of one coordinator share. */
export interface ChoiceHost {
  readonly holds: HoldRegistry;
  readonly lookup: StatusLookup;
  /** The queues that have calls. */
  readonly queues: TransientMap<string, ChoiceQueue>;
  /** A stand-in serves many calls, so it must not run in the async context of one of them. */
  readonly context: AsyncResource;
  start(standIn: StandIn): void;
}

/**
 * The calls of this process that take any one key of a family, and whose options are compatible. The queue has at most
 * one `StandIn` for each key, and gives a grant to the oldest call that accepts that key.
 *
 * 1. When a call joins, the queue tries the keys that it has not asked for, and that this process does not hold.
 * 2. It then waits for as many keys as it has calls, and for each key that one of its former calls releases.
 * 3. While nothing is granted, it waits for a few more keys, and then keeps trying all others.
 */
export class ChoiceQueue {
  readonly #id: string;
  readonly #request: LockRequest;
  readonly #family: Pick<KeyChoice, "size" | "keyOf" | "name">;
  readonly #host: ChoiceHost;
  /** Sorted by `order`. */
  readonly #calls: Waiter[] = [];
  /** By the index of their key, oldest first. */
  readonly #standIns = new Map<number, StandIn>();
  /** For the index of a key, the number of calls that do not accept it. */
  readonly #exclusions = new Map<number, number>();
  /** For the index of a key, an `order` before which no call accepts it. Thousands may have declined a key. */
  readonly #searchStarts = new Map<number, number>();
  /** If every hold and wait takes a connection, some are left for the locks that the tasks and other calls need. */
  readonly #capacity: number;
  readonly #timer = new DeadlineTimer(() => this.#widen(), { background: true });
  #cursor: number;
  /** How many keys from the cursor on are still to be tried. */
  #untried = 0;
  #tryCount = 0;
  #extraWaits = 0;
  /** Set at the first refusal. The queues of the keys look up no holder, because a stand-in has no deadline. */
  #contention: Contention | undefined;
  /** Set from the failure of a wait until the next reply. */
  #outage: LockError | undefined;

  /** Adds a call that has a `KeyChoice` to its queue. Call this in the caller's async context. */
  static join(host: ChoiceHost, call: Waiter): void {
    const priority = priorityOf(call.request, []);
    const id = `${priority} ${groupKeyOf(call.request)}\0${choiceOf(call).keyOf(0)}`;
    const queue = host.queues.get(id) ?? new ChoiceQueue(host, id, call, priority);
    host.queues.set(id, queue);
    queue.#join(call);
  }

  private constructor(host: ChoiceHost, id: string, first: Waiter, priority: Priority) {
    this.#host = host;
    this.#id = id;
    this.#request = { ...first.request, signal: undefined, internal: { priority } };
    this.#family = choiceOf(first);
    this.#cursor = choiceOf(first).index;
    this.#capacity = first.capacity?.most ?? Number.POSITIVE_INFINITY;
  }

  #join(call: Waiter): void {
    choiceOf(call).order = call.callNumber;
    insertInOrder(this.#calls, call);
    this.#countExclusions(call, 1);
    for (const [index, start] of this.#searchStarts) {
      if (call.order < start && accepts(call, index)) this.#searchStarts.set(index, call.order);
    }
    this.#contention?.recordWaiter(call);
    call.setCallbacks(
      () => this.#timeoutError(call),
      (didAcquire) => this.#leave(call, didAcquire),
    );
    if (this.#calls.length === 1) this.#scheduleStep();
    this.#untried = this.#family.size;
    this.#askForKeys();
    if (this.#contention !== undefined) call.reportContended();
  }

  /** The release may not have been sent yet, so a mere try could be refused. */
  #onReleased(index: number): void {
    this.#askForKeys();
    const hasEnoughWaits = this.#standIns.size > this.#calls.length + maxExtraWaits;
    if (this.#tryCount < this.#calls.length && this.#hasRoom) this.#ask(index, hasEnoughWaits);
  }

  #leave(call: Waiter, didAcquire: boolean): void {
    removeItem(this.#calls, call);
    this.#countExclusions(call, -1);
    if (this.#calls.length === 0) {
      this.#timer.clear();
      this.#contention?.stop();
      this.#host.queues.delete(this.#id);
    }
    if (this.#calls.length === 0 || this.#exclusions.size > 0) {
      for (const [index, standIn] of this.#standIns) {
        if (!this.#isWanted(index)) this.#remove(index, standIn).fail(undefined);
      }
    }
    // The stand-in that got the key has not left that key's queue yet, so its successor inherits its claim.
    if (didAcquire) this.#askForKeys();
  }

  #countExclusions(call: Waiter, change: number): void {
    for (const index of choiceOf(call).excluded) {
      const count = (this.#exclusions.get(index) ?? 0) + change;
      if (count > 0) this.#exclusions.set(index, count);
      else this.#exclusions.delete(index);
    }
  }

  #isWanted(index: number): boolean {
    return (this.#exclusions.get(index) ?? 0) < this.#calls.length;
  }

  #askForKeys(): void {
    const { size } = this.#family;
    if (this.#calls.length === 0) return;
    if (this.#standIns.size === size) this.#untried = 0;
    while (this.#untried > 0 && this.#tryCount < this.#calls.length && this.#hasRoom) {
      this.#untried -= 1;
      this.#ask(this.#nextIndex(), true);
    }
    for (let left = size; left > 0 && this.#untried === 0 && this.#needsWait && this.#hasRoom; left--) {
      this.#ask(this.#nextIndex(), false);
    }
  }

  #nextIndex(): number {
    const index = this.#cursor;
    this.#cursor = (index + 1) % this.#family.size;
    return index;
  }

  get #needsWait(): boolean {
    const most = Math.min(this.#calls.length + this.#extraWaits, this.#family.size, this.#capacity / 2);
    return this.#standIns.size < most;
  }

  get #hasRoom(): boolean {
    if (this.#capacity === Number.POSITIVE_INFINITY) return true;
    // The enclosing holds of a nested call will not end before it does.
    const holds = this.#request.internal.priority === "new" ? this.#host.holds.all() : [];
    const own = holds.filter(({ request }) => this.#isOwnFamily(request.internal.choice));
    return this.#standIns.size + own.length < Math.max(1, Math.floor(this.#capacity * 0.75));
  }

  #isOwnFamily(family: Pick<KeyChoice, "keyOf"> | undefined): boolean {
    return family?.keyOf(0) === this.#family.keyOf(0);
  }

  #ask(index: number, isTry: boolean): void {
    if (this.#standIns.has(index) || !this.#isWanted(index)) return;
    const key = this.#family.keyOf(index);
    const isHeldHere = this.#request.mode === "exclusive" && this.#request.limit === 1 && this.#host.holds.has(key);
    // A try would be refused, and a wait is not worth a second connection.
    const isScarce = this.#capacity !== Number.POSITIVE_INFINITY && this.#standIns.size > 0;
    if (isHeldHere && (isTry || isScarce)) return;
    // Among the calls for this very key, the stand-in has the place of the call that it would serve.
    const internal = { ...this.#request.internal, order: this.#nextCallFor(index)?.callNumber };
    const waitTimeout = isTry ? 0 : Number.POSITIVE_INFINITY;
    const request = { ...this.#request, key, waitTimeout, isTryCall: isTry, internal };
    this.#host.context.runInAsyncScope(() => {
      const standIn: StandIn = new StandIn(request, {
        nextCall: () => this.#nextCallFor(index),
        serveCall: (createHandle, next) => this.#serve(index, standIn, createHandle, next),
      });
      if (!isTry) standIn.onContended = this.#onContended.bind(this, key);
      const onEnd = (error?: unknown): void => this.#onEnd(index, standIn, error);
      standIn.outcome.then(() => onEnd(), onEnd);
      this.#standIns.set(index, standIn);
      if (isTry) this.#tryCount += 1;
      try {
        this.#host.start(standIn);
      } catch (error) {
        standIn.fail(asLockError(error, key));
      }
    });
  }

  #nextCallFor(index: number): Waiter | undefined {
    const calls = this.#calls;
    if (!this.#exclusions.has(index)) return calls[0];
    let position = positionOf(calls, this.#searchStarts.get(index) ?? Number.NEGATIVE_INFINITY);
    while (position < calls.length && !accepts(calls[position] as Waiter, index)) position += 1;
    this.#searchStarts.set(index, calls[position]?.order ?? Number.POSITIVE_INFINITY);
    return calls[position];
  }

  #remove(index: number, standIn: StandIn): StandIn {
    this.#standIns.delete(index);
    if (standIn.request.isTryCall) this.#tryCount -= 1;
    return standIn;
  }

  /** The hold is made from the call's own request and in its async context, as if the call had asked for this key. */
  #serve(index: number, standIn: StandIn, createHandle: CreateHandle, next?: Waiter): LockHandle | undefined {
    const { key } = this.#remove(index, standIn).request;
    this.#outage = undefined;
    this.#extraWaits = 0;
    let lock: LockHandle | undefined;
    while (lock === undefined) {
      const call = this.#nextCallFor(index);
      if (call === undefined) return undefined;
      if (next !== undefined && next.callNumber < call.callNumber) {
        // The call for which the stand-in took its place has left, and this one must not overtake an older waiter.
        this.#ask(index, false);
        return undefined;
      }
      // A call that does not take the lock has settled, and so has left.
      call.take((request) => {
        lock = createHandle({ ...request, key });
        choiceOf(call).granted = index;
        return lock;
      });
    }
    // On a fast key, the next stand-in may be granted in turn without ever being refused.
    const successor = this.#standIns.get(index);
    if (successor !== undefined) successor.isKeyAnswering = true;
    this.#scheduleStep();
    lock.hold.onEnd(() => queueMicrotask(() => this.#offerKey(index)));
    return lock;
  }

  #offerKey(index: number): void {
    // This queue may have ended by now, and another may have its id.
    const queue = this.#host.queues.get(this.#id);
    // The queues of a family share its connections. Without this, a busy one would take each back as it becomes free.
    const oldest = this.#capacity === Number.POSITIVE_INFINITY ? queue : this.#queueOfOldestCall();
    if (oldest !== undefined && oldest !== queue) oldest.#askForKeys();
    if (queue !== undefined) queue.#onReleased(index);
  }

  #queueOfOldestCall(): ChoiceQueue | undefined {
    const queues = this.#host.queues.entries().flatMap(([, queue]) => (this.#isOwnFamily(queue.#family) ? queue : []));
    return queues.toSorted((a, b) => (a.#calls[0]?.callNumber ?? 0) - (b.#calls[0]?.callNumber ?? 0))[0];
  }

  #onContended(key: string): void {
    this.#outage = undefined;
    if (this.#contention !== undefined) return;
    this.#contention = new Contention(key, this.#host.lookup, () => this.#calls);
    this.#contention.recordRefusal(undefined, this.#host.holds.provider.inspect !== undefined);
    for (const call of this.#calls.slice()) call.reportContended();
  }

  /** Handles a refused try or a failure. Any other stand-in has been removed before it settles. */
  #onEnd(index: number, standIn: StandIn, error: unknown): void {
    if (this.#standIns.get(index) !== standIn) return;
    this.#remove(index, standIn);
    if (isRetryable(error)) {
      // Stop trying, because a wait survives a short outage.
      this.#untried = 0;
      if (!standIn.request.isTryCall) this.#outage = error as LockError;
      this.#failOverdue();
      // The next step replaces a wait. If we did it now, waits that fail at once would never let a timer fire.
      if (!standIn.request.isTryCall) return;
    } else if (error !== undefined) {
      for (const call of this.#calls.filter((each) => accepts(each, index))) call.fail(error);
    }
    this.#askForKeys();
  }

  /** A wait fails after its own `backendTimeout`, which the calls that have joined since have not had yet. */
  #failOverdue(): void {
    const outage = this.#outage;
    if (outage === undefined) return;
    const latest = monotonicNow() - this.#request.backendTimeout;
    // The keys may be on several servers, and those that still answer can serve the call.
    const answered = [...this.#standIns].filter(([, { isKeyAnswering }]) => isKeyAnswering);
    const isOverdue = (call: Waiter) => call.since <= latest && !answered.some(([index]) => accepts(call, index));
    for (const call of this.#calls.filter(isOverdue)) call.fail(outage);
  }

  #scheduleStep(): void {
    const waitTimeout = this.#calls[0]?.request.waitTimeout;
    if (waitTimeout !== undefined) this.#timer.set(monotonicNow() + Math.min(maxStaggerMs, waitTimeout / 8));
  }

  #widen(): void {
    this.#failOverdue();
    this.#extraWaits = Math.min(this.#extraWaits + 1, maxExtraWaits);
    if (!this.#needsWait) this.#untried = Math.max(this.#untried, Math.min(triesPerStep, this.#family.size));
    this.#askForKeys();
    this.#scheduleStep();
  }

  #timeoutError(call: Waiter): LockError {
    const request = { ...call.request, key: this.#family.name };
    const [, oldest] = [...this.#standIns].find(([index]) => accepts(call, index)) ?? [];
    if (oldest === undefined) return timeoutError(request, { holder: this.#host.holds.ownerOf(call.request.key) });
    if (!oldest.request.isTryCall) {
      const error = oldest.createTimeoutError(call);
      const lacksHolder = isLockError(error, "LOCK_TIMEOUT") && error.holder === undefined;
      return lacksHolder ? timeoutError(request, { holder: this.#contention?.holder }) : error;
    }
    const durationMs = call.deadline - Math.max(oldest.since, call.since);
    const isOverdue = isReplyOverdue(this.#host.holds.claims.latency, request, durationMs);
    return timeoutError(request, { silence: { durationMs, isOverdue, failure: this.#outage, noEffect: false } });
  }
}

function accepts(call: Waiter, index: number): boolean {
  return !choiceOf(call).excluded.has(index);
}

function choiceOf({ request }: Waiter): KeyChoice {
  return request.internal.choice as KeyChoice;
}
