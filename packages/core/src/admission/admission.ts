import type { Priority } from "../api/internal-options.js";
import type { LockRequest } from "../api/lock-request.js";
import { outageError, timeoutError } from "../api/timeout-error.js";
import { isRetryable } from "../errors/classify.js";
import type { LockBackendError } from "../errors/errors.js";
import type { LockError } from "../errors/lock-error.js";
import { monotonicNow } from "../time/clock.js";
import { Backlog, type Sender, Turn } from "./backlog.js";
import { Refusals } from "./refusals.js";
import { RequestWindow, type Slot } from "./request-window.js";
import { SilenceWatch } from "./silence-watch.js";

/** Covers a pause of the process or the server, which the latency of a fast backend does not show. */
const minSpareMs = 250;

/** The waiter or the claim for which a request was sent. */
export interface Requester {
  readonly isWaiting: boolean;
}

/**
 * The admission control for one backend. It limits the requests in flight and keeps the others in a backlog, where they
 * cost the backend nothing. Renewals bypass it.
 */
export class Admission {
  readonly #window: RequestWindow;
  readonly #backlog = new Backlog();
  readonly #refusals = new Refusals();
  readonly #silence = new SilenceWatch(
    (since) => this.silentSince(since),
    (turn) => this.#onOverdue(turn),
  );
  #lastReplyAt = Number.NEGATIVE_INFINITY;
  /** The latest error since the last reply. */
  #lastFailure: unknown;
  #lastRefusalAt = Number.NEGATIVE_INFINITY;
  #isSending = false;

  constructor(maxInFlight: number | undefined) {
    this.#window = new RequestWindow(maxInFlight);
  }

  /** True if the number of calls explains why one of them has had no reply. */
  get isOverloaded(): boolean {
    return this.#backlog.size > 0 || this.#window.isCongested;
  }

  /** The number of requests in the backlog and in flight, for an error message. */
  get callCount(): number {
    return Math.max(1, this.#backlog.size + this.#window.inFlight);
  }

  /** True if no further call may join the backlog. */
  get isFull(): boolean {
    return this.#backlog.isFull;
  }

  /** True if a new call would be dropped from the backlog anyway. */
  isHopeless({ waitTimeout }: LockRequest): boolean {
    // During an outage, the speed of the backlog says nothing about a backend that may return at any moment.
    if (this.#lastFailure !== undefined) return false;
    return waitTimeout > 0 && this.#refusals.isHopeless(this.#backlog.newCount, waitTimeout);
  }

  /** Rejects a call that may not join the backlog. */
  refuse(request: LockRequest): Promise<never> {
    this.#lastRefusalAt = monotonicNow();
    return this.#refusals.refuse(timeoutError(request, { backlog: { calls: this.callCount, noEffect: true } }));
  }

  /** Returns a slot if an attempt may be sent now. Return it with `track`, `answered`, `failed` or `free`. */
  tryAdmit(request: LockRequest, now: number = monotonicNow()): Slot | undefined {
    const hasRoom = this.#backlog.size === 0 && this.#window.hasRoomFor("attempt");
    return hasRoom ? this.#window.take(request, "attempt", now) : undefined;
  }

  /** Like `tryAdmit`, for a release. */
  tryAdmitRelease(request: LockRequest): Slot | undefined {
    return this.#window.hasRoomFor("release") ? this.#window.take(request, "release", monotonicNow()) : undefined;
  }

  /** Queues a request that was not admitted. The sender is never called before this returns. */
  enqueue(request: LockRequest, priority: Priority, sender: Sender): Turn {
    const turn = new Turn(request, priority, sender);
    turn.sentBefore = this.#backlog.newSentCount;
    this.#backlog.add(turn);
    return turn;
  }

  /** Moves a waiting request to the end of another priority. */
  promote(turn: Turn, priority: Priority): void {
    if (!this.#backlog.has(turn)) return;
    this.#backlog.remove(turn);
    turn.priority = priority;
    this.#backlog.add(turn);
  }

  /** Ends all calls to the turn's sender. Idempotent. */
  leave(turn: Turn): void {
    this.#backlog.remove(turn);
    this.unwatch(turn);
  }

  /**
   * Fails the sender once the backend has answered no call for `backendTimeout`. That continues after the request is
   * sent, or a call that gets its turn during an outage would wait twice.
   */
  watch(turn: Turn): void {
    this.#silence.add(turn);
  }

  unwatch(turn: Turn): void {
    this.#silence.remove(turn);
  }

  /** Returns the time from which `backendTimeout` counts for a call that has been queued since `since`. */
  silentSince(since: number): number {
    return Math.max(since, this.#lastReplyAt);
  }

  answered(slot: Slot): void {
    const now = monotonicNow();
    this.#lastReplyAt = now;
    this.#lastFailure = undefined;
    this.#window.recordReply(slot, now);
    this.free(slot);
  }

  failed(slot: Slot, error: unknown): void {
    // Any other error, such as an abort reason or a bad option, concerns only its own call.
    if (isRetryable(error)) this.#lastFailure = error;
    this.#window.recordFailure(slot, monotonicNow());
    this.free(slot);
  }

  /**
   * Returns the slot when the reply settles. An adapter may end the attempt of a requester that has left without a
   * request, so such a result does not show that the backend is alive.
   */
  track<Reply>(slot: Slot, reply: Promise<Reply>, requester?: Requester, onSettled?: (value?: Reply) => void): void {
    reply.then(
      (value) => {
        if (requester?.isWaiting === false) this.failed(slot, undefined);
        else this.answered(slot);
        onSettled?.(value);
      },
      (error: unknown) => {
        this.failed(slot, error);
        onSettled?.();
      },
    );
  }

  /** Returns a slot that was not used. Does nothing if it has already been returned. */
  free(slot: Slot): void {
    this.#window.free(slot);
    if (this.#backlog.size > 0) this.#sendNext();
  }

  /** Records that a call has run out of time unsent, and returns its error. */
  drop({ request, since, priority, sentBefore }: Turn): LockError {
    const now = monotonicNow();
    if (priority === "new") this.#refusals.recordDrop(request.waitTimeout, this.#backlog.newSentCount - sentBefore);
    // The call has no request of its own, so the backend is silent only if it has answered no other either.
    const isSilent = this.#lastReplyAt <= since && now - this.#lastReplyAt > this.#spareMs;
    const silence = isSilent
      ? { durationMs: now - since, isOverdue: true, failure: this.#lastFailure, noEffect: true }
      : undefined;
    return timeoutError(request, { silence, backlog: { calls: this.callCount, noEffect: true } });
  }

  /** Returns an error if requests have only failed for the `backendTimeout` of a call that waits elsewhere. */
  outageFor({ request, since }: Pick<Turn, "request" | "since">): LockBackendError | undefined {
    const outageMs = monotonicNow() - this.silentSince(since);
    if (this.#lastFailure === undefined || outageMs < request.backendTimeout) return undefined;
    return outageError(request.key, outageMs, this.#lastFailure, true);
  }

  /** How much longer than expected a reply may well take. */
  get #spareMs(): number {
    return 2 * this.#window.lastLatencyMs + minSpareMs;
  }

  #sendNext(): void {
    // A sender may return its slot immediately, and a long backlog of those would overflow the stack.
    if (this.#isSending) return;
    this.#isSending = true;
    try {
      for (let turn = this.#backlog.next; turn !== undefined; turn = this.#backlog.next) {
        const kind = turn.priority === "release" ? "release" : "attempt";
        if (!this.#window.hasRoomFor(kind)) return;
        const now = monotonicNow();
        if (this.#isDoomed(turn, now)) {
          this.#fail(turn, this.drop(turn));
        } else {
          this.#backlog.markSent(turn);
          turn.sender.send(this.#window.take(turn.request, kind, now));
        }
      }
    } finally {
      this.#isSending = false;
    }
  }

  /**
   * Under a lasting overload, the oldest call is always about to time out. It therefore needs time to spare, but only to
   * the extent that a newer call would make better use of the slot.
   */
  #isDoomed(turn: Turn, now: number): boolean {
    const refusedLeadMs = turn.priority === "new" ? this.#lastRefusalAt - turn.since : 0;
    const leadMs = Math.max(this.#backlog.leadMs(turn), refusedLeadMs);
    const spareMs = Math.min((turn.request.internal.roundTrips ?? 1) * this.#spareMs, leadMs / 2);
    return now + this.#window.expectedLatencyMs + spareMs >= turn.sender.deadline;
  }

  #onOverdue(turn: Turn): void {
    const { key, backendTimeout } = turn.request;
    this.#fail(turn, outageError(key, backendTimeout, this.#lastFailure, !turn.isSent));
    // The attempts may have been waiting only for this release.
    if (turn.priority === "release") this.#sendNext();
  }

  #fail(turn: Turn, error: LockError): void {
    this.leave(turn);
    turn.sender.fail(error);
  }
}
