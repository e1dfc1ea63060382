import type { SentAttempt } from "../../claims/tracked-claim.js";
import type { Claim } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";
import { Instant } from "../../time/instant.js";
import { afterAnswers, invoke } from "../../time/with-deadline.js";
import { endOfGrace } from "./count-votes.js";
import type { MemberSlot } from "./member-slot.js";

/**
 * Picks the token to propose: the latest time on any member's clock. That is no further ahead than the largest token
 * that the members would issue themselves. Returns `undefined` if fewer than `needed` members accept proposals.
 */
export function tokenToPropose(claims: readonly Claim[], needed: number): FencingToken | undefined {
  let [latest, known] = [0, 0];
  for (const { tokenClock } of claims) {
    if (tokenClock === undefined) continue;
    known += 1;
    latest = Math.max(latest, tokenClock);
  }
  return known >= needed && Number.isSafeInteger(latest) ? BigInt(latest) : undefined;
}

/**
 * The fast path of a quorum lock: every member grants the lock with the proposed token, and later confirms the release.
 * Both calls resolve as soon as a majority has responded.
 *
 * A token that a majority accepted needs no `raise` round. Each of those members issued only smaller tokens before and
 * issues only larger ones afterwards, and every other majority includes at least one of them.
 *
 * A proposal never retries or rolls back. On the first denial, different token, error or timeout, it ends and hands its
 * attempts to the `MemberSlot`s.
 */
export class Proposal {
  readonly attempts: SentAttempt[] = [];
  readonly asked: Instant = new Instant();
  /** The monotonic time until which slower members may still join the majority's hold. */
  #joinUntil = 0;
  readonly #needed: number;
  readonly #onTrouble: () => void;
  // The holder may have blocked the event loop briefly, so process responses that have already arrived before timing
  // out.
  readonly #timer = new DeadlineTimer(() => afterAnswers(Number.NEGATIVE_INFINITY, this.#timedOut), {
    background: true,
  });
  /** The number of requests that are awaiting a response. */
  #open = 0;
  /** Resolves the pending `acquire` or `release`. */
  #settle: (agreed: boolean) => void = () => {};
  #released = false;
  #ended = false;

  /** `onFallback` is called when the fast path cannot continue. It must call `transferTo`. */
  constructor(needed: number, onTrouble: () => void) {
    this.#needed = needed;
    this.#onTrouble = onTrouble;
  }

  /**
   * Resolves with true once a majority has granted the lock with `token`, or with false if the proposal ends first.
   * `deadline` is a monotonic time.
   */
  acquire(claims: readonly Claim[], token: FencingToken, deadline: number): Promise<boolean> {
    const outcome = this.#begin(claims.length, deadline);
    let granted = 0;
    for (const claim of claims) {
      const answer = invoke(() => claim.tryAcquire(deadline, token));
      const attempt: SentAttempt = { claim, answer, asked: this.asked, deadline, token: undefined };
      this.attempts.push(attempt);
      answer.then((given) => {
        if (this.#ended) return;
        attempt.token = given;
        // After a release, the token no longer matters: a released claim undoes a late grant on its own.
        if (given !== token && !this.#released) return this.#onTrouble();
        this.#answered();
        granted += 1;
        if (granted !== this.#needed) return;
        this.#joinUntil = Math.min(endOfGrace(this.asked.at), deadline);
        if (this.#open > 0) this.#timer.set(this.#joinUntil);
        this.#settle(true);
      }, this.#failed);
    }
    return outcome;
  }

  /** Resolves with true once a majority has confirmed the release, or with false if the proposal ends first. */
  release(deadline: number): Promise<boolean> {
    this.#released = true;
    const outcome = this.#begin(this.attempts.length, deadline);
    let freed = 0;
    const confirmed = (): void => {
      this.#answered();
      freed += 1;
      if (freed === this.#needed) this.#settle(true);
    };
    for (const { claim } of this.attempts) invoke(() => claim.release()).then(confirmed, this.#failed);
    return outcome;
  }

  /**
   * Ends the proposal, hands each attempt to its member's slot, and returns the attempts' votes. `token` is the hold's
   * token, or `undefined` if the lock is not held.
   */
  leaveTo(slots: readonly MemberSlot[], token: FencingToken | undefined): readonly Promise<boolean>[] {
    this.#ended = true;
    this.#timer.clear();
    this.#settle(false);
    return this.attempts.map((attempt, index) => {
      const slot = slots[index] as MemberSlot; // There is one slot per member.
      const answer = slot.claim.adopt(attempt, token === undefined);
      if (token !== undefined) void slot.join(answer, token, this.#joinUntil);
      const vote = answer.then((given) => given !== undefined);
      // Once a majority has decided, nothing awaits the votes. Prevent an unhandled rejection.
      vote.catch(() => {});
      return vote;
    });
  }

  #begin(calls: number, deadline: number): Promise<boolean> {
    this.#open += calls;
    this.#timer.set(deadline);
    return new Promise((resolve) => {
      this.#settle = resolve;
    });
  }

  #answered(): void {
    this.#open -= 1;
    if (this.#open === 0) this.#timer.clear();
  }

  readonly #failed = (): void => {
    if (!this.#ended) this.#onTrouble();
  };

  readonly #timedOut = (): void => {
    if (this.#open > 0) this.#failed();
  };
}
