import type { HoldInfo, LockEvents } from "../api/events.js";
import type { LockRequest } from "../api/lock-request.js";
import { KeepAlive, type KeepAliveListener } from "../claims/keep-alive.js";
import type { LocalGrant, LocalHandoff } from "../claims/local-handoff.js";
import type { TrackedClaim } from "../claims/tracked-claim.js";
import { type LockMode, notLeased } from "../contract/claim-request.js";
import type { FencingToken } from "../contract/fencing-token.js";
import { removeItem } from "../collections/remove-item.js";
import { asLockError, LockLostError } from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { settledWithin } from "../time/delay.js";
import { driftMargin } from "../time/drift-margin.js";
import { keepProcessAlive } from "../time/keep-process-alive.js";
import type { HoldContext } from "./hold-context.js";
import { signReceipt } from "./receipt.js";
import { discardTicket, sendTransfer } from "./ticket-transfer.js";

/**
 * One hold, which several sections may share. Members that `Lock` has too do what is said there. It ends in one of three
 * ways: it is released, passed on to a waiter of this process, or abandoned because it is lost.
 */
export class Hold implements KeepAliveListener {
  readonly key: string;
  readonly owner: string;
  readonly fencingToken: FencingToken;
  readonly context: HoldContext;
  readonly keepAlive: KeepAlive;
  /** true: a caller has to release it. A section does that itself. */
  isLent = true;
  readonly request: LockRequest;
  readonly tracked: TrackedClaim;
  /** `"shared"` as soon as a downgrade may have taken effect. */
  mode: LockMode;
  /** `"shared"` when the backend has confirmed that. */
  certainMode: LockMode;
  /** The number of handles that rely on it: the lock that was asked for, and those that re-entered. */
  shares = 0;
  /** The number of handles that were requested as exclusive, and of such calls that wait to re-enter. */
  writers = 0;
  /** Set for a lock that waiters of this process may pass on among themselves. */
  readonly handoff: LocalHandoff | undefined;
  readonly #since: number;
  /** `undefined`: it has ended. */
  #endListeners: (() => void)[] | undefined = [];
  /** The latest monotonic ms up to which a handle asked to leave it at the backend; `undefined`: none did. */
  #leftUntil: number | undefined;
  /** Monotonic ms at which its release began. */
  #releaseSince: number | undefined;
  /** Set while a hold that was revoked waits for its sections to end. */
  #lastChance: DeadlineTimer | undefined;
  /** Resolves when whoever revoked the hold was told that its signal has aborted, or cannot be told. */
  #signing: Promise<void> | undefined;

  constructor(context: HoldContext, request: LockRequest, tracked: TrackedClaim, grant: LocalGrant) {
    this.context = context;
    this.key = request.key;
    this.owner = request.owner;
    this.fencingToken = grant.token;
    this.request = request;
    this.mode = this.certainMode = request.mode;
    this.handoff = grant.handoff;
    this.tracked = tracked;
    this.#since = grant.since ?? grant.asked.at;
    this.keepAlive = new KeepAlive(tracked.claim, grant, request, this);
  }

  /** ms since the hold was asked for. */
  get heldFor(): number {
    return monotonicNow() - this.#since;
  }

  /** True if the hold is exclusive, and no longer has to be. A writer that left with `expireIn` still keeps all others out. */
  get hasOnlyReaders(): boolean {
    const keepsOthersOut = this.#leftUntil !== undefined && this.#leftUntil > monotonicNow();
    return this.mode === "exclusive" && this.writers === 0 && this.shares > 0 && !keepsOthersOut;
  }

  /** Throws `LockConfigError` if the caller needs a hold that outlives its process, and this one does not. */
  checkAlive(alive: LockRequest["alive"]): void {
    if (alive === undefined || this.keepAlive.leased) return;
    throw notLeased(this.context.provider.guarantees, this.key);
  }

  /** Calls back once when the hold has ended, given up or lost; at once if it has. */
  onEnd(listener: () => void): void {
    if (this.#endListeners === undefined) listener();
    else this.#endListeners.push(listener);
  }

  /** Takes a listener of `onEnd` away. */
  offEnd(listener: () => void): void {
    if (this.#endListeners !== undefined) removeItem(this.#endListeners, listener);
  }

  /**
   * Counts one handle less. The last one gives the hold up, or leaves it at the backend until the latest `end`
   * (monotonic ms) that any handle asked for. Resolves with false when the hold was lost, or when the backend did not
   * confirm the end.
   */
  leave(end?: number): Promise<boolean> {
    if (end !== undefined) this.#leftUntil = Math.max(this.#leftUntil ?? end, end);
    this.shares -= 1;
    if (this.shares > 0) return Promise.resolve(this.keepAlive.loss() === undefined);
    if (this.#lastChance !== undefined) this.#abandon();
    if (this.keepAlive.loss() !== undefined) return Promise.resolve(false);
    const until = this.#leftUntil;
    if (until !== undefined && until > monotonicNow()) return this.#releaseAt(until);
    const passesClaim = this.handoff?.promising === true && this.context.successorOf(this.key) !== undefined;
    return passesClaim ? this.#passClaimOn(this.handoff).finally(this.context.releases.begin()) : this.#release();
  }

  /** Ends the hold by moving its lease to a ticket. Only the sole handle of the hold may call this. */
  async transferToTicket(ticketId: string, ttlMs: number): Promise<void> {
    const { key, request, tracked, context } = this;
    this.shares -= 1;
    const deadline = this.#stopRenewing();
    const expiresAt = monotonicNow() + ttlMs;
    const onDone = context.releases.begin();
    // With the holder's own label, waiters would warn about a dead holder once that process has exited.
    const transfer = { toTicket: ticketId, owner: `ticket from ${this.owner}`, ttl: ttlMs };
    try {
      const token = await sendTransfer(tracked.claim, key, transfer, deadline);
      if (token === undefined) throw new LockLostError(key, "was lost before its ticket was created");
      this.#released(undefined, expiresAt);
      onDone();
    } catch (error) {
      this.#released(error);
      void discardTicket(context.provider, request, ticketId).then(onDone);
      throw error;
    } finally {
      // After a success this only clears the adapter's state: the claim can no longer affect the lock.
      context.releases.abandon(tracked, request.backendTimeout);
    }
  }

  renewed(took: number): void {
    this.#emit("renewed", { took });
  }

  renewFailed(error: unknown, remaining: number): void {
    this.#emit("renewFailed", { error, remaining });
  }

  /** A hold that was revoked keeps others out while its sections end, but one that hangs must not keep a session's lock for ever. */
  lost(reason: LockLostError): void {
    if (reason.revoked) {
      this.#signing = settledWithin(this.request.backendTimeout, [signReceipt(this.context.provider, this)]);
    }
    if (reason.revoked && this.shares > 0) {
      this.#lastChance = new DeadlineTimer(() => this.#abandon(), { background: true });
      this.#lastChance.set(monotonicNow() + this.keepAlive.ttl / 2);
    } else this.#abandon();
    this.#emit("lost", { heldFor: this.heldFor, reason });
  }

  /** Ends the hold as lost, because the locks were closed. One that nobody relies on any more is being given up. */
  cutOff(): void {
    if (this.#lastChance !== undefined) this.#abandon();
    else if (this.shares > 0) this.keepAlive.lose("was ended by close()");
  }

  /** The hold may not have ended: its release leaves nothing behind, and does no harm to the next holder. */
  #abandon(): void {
    this.#lastChance?.clear();
    this.#lastChance = undefined;
    this.#end();
    const abandon = (): void => this.context.releases.abandon(this.tracked, this.request.backendTimeout);
    // The operator stops waiting for the receipt soon after the hold is gone.
    if (this.#signing === undefined) abandon();
    else void this.#signing.then(abandon).finally(this.context.releases.begin());
  }

  /** Leaves the claim to the next waiter of this process. Releases it if that is not possible. */
  async #passClaimOn(handoff: LocalHandoff): Promise<boolean> {
    const token = await keepProcessAlive(handoff.next());
    if (this.keepAlive.loss() !== undefined) return false;
    const successor = this.context.successorOf(this.key);
    const start = this.mode === "exclusive" ? this.keepAlive.startFor(this.request.ttl) : undefined;
    if (token === undefined || successor === undefined || start === undefined) return this.#release();
    this.#stopRenewing();
    const grant = { ...start, token, handoff, doubtfulUntil: Number.NEGATIVE_INFINITY };
    return successor.receiveClaim(this.request, this.tracked, grant) ? this.#released(undefined) : this.#release();
  }

  /** Passes the lock on in the same request, where the backend can do that and a claim of this process waits. */
  #release(): Promise<boolean> {
    const done = this.context.releases.begin();
    const until = this.#stopRenewing();
    const successor = this.mode === "exclusive" ? this.context.successorOf(this.key) : undefined;
    if (successor === undefined || this.tracked.claim.handOver === undefined) {
      return this.tracked.release(until, { background: false }, done).then((error) => this.#released(error));
    }
    const { confirmed, answer } = this.tracked.passOn(successor.tracked, until, done);
    successor.receiveAnswer(answer);
    return confirmed.then((error) => this.#released(error));
  }

  /** Leaves the lease at the backend until `end` (monotonic ms). */
  async #releaseAt(end: number): Promise<boolean> {
    const until = this.#stopRenewing();
    const done = this.context.releases.begin();
    // A renewal that takes effect after this would lengthen the lease again.
    await settledWithin(until - monotonicNow(), this.keepAlive.unanswered);
    const ended = this.#released(await this.tracked.expire(end, until, this.keepAlive.unanswered, done), end);
    // The release removes what this process keeps of the claim, and the lease, if anything made it longer after all.
    this.context.releases.abandonAt(end + driftMargin(end - monotonicNow()), this.tracked, this.request.backendTimeout);
    return ended;
  }

  /** Returns the monotonic ms until which the backend has to confirm the end of the hold. */
  #stopRenewing(): number {
    const { deadline } = this.keepAlive;
    this.keepAlive.giveUp();
    const now = monotonicNow();
    this.#releaseSince ??= now;
    return Math.min(deadline, now + this.request.backendTimeout);
  }

  /** `error`: why the backend did not confirm the release. `end`: monotonic ms at which it takes effect, if not at once. */
  #released(error: unknown, end?: number): boolean {
    this.#end();
    if (!this.context.emitter.hears(error === undefined ? "released" : "releaseFailed")) return error === undefined;
    const now = monotonicNow();
    const times = { heldFor: now - this.#since, took: now - (this.#releaseSince ?? now) };
    if (error !== undefined) this.#emit("releaseFailed", { ...times, error: asLockError(error, this.key) });
    else if (end === undefined) this.#emit("released", times);
    else this.#emit("released", { ...times, expiresIn: Math.max(0, end - now) });
    return error === undefined;
  }

  #emit<Name extends "renewed" | "renewFailed" | "lost" | "released" | "releaseFailed">(
    name: Name,
    more: Omit<LockEvents[Name], keyof HoldInfo>,
  ): void {
    const { emitter } = this.context;
    if (!emitter.hears(name)) return;
    const { key, owner, mode, fencingToken } = this;
    emitter.emit(name, { key, owner, mode, fencingToken, ...more } as LockEvents[Name]);
  }

  #end(): void {
    const listeners = this.#endListeners ?? [];
    this.#endListeners = undefined;
    for (const listener of listeners) listener();
  }
}
