import type { Grant, TrackedClaim } from "../claims/tracked-claim.js";
import { backoff } from "../time/backoff.js";
import { monotonicNow } from "../time/clock.js";
import { delay } from "../time/delay.js";
import { PlainSignal } from "../time/plain-signal.js";
import { pollDelay } from "../time/poll-delay.js";
import { WaitController } from "./wait-controller.js";
import type { Waiter } from "./waiter.js";

/** ms between two polls, at most. */
const longestPoll = 200;

/**
 * The attempt of a call that has its key to itself so far, and needs no queue. A second call can come at any step, by a
 * listener of the provider: then the later fields are not set yet.
 */
export interface FirstAttempt {
  readonly waiter: Waiter;
  tracked?: TrackedClaim;
  /** Monotonic ms. */
  askedAt?: number;
  stopListening?: () => void;
  answer?: Promise<Grant | undefined>;
}

/** A claim that waits at the backend. It knows how long to wait before its queue asks for the lock again. */
export class QueuedClaim {
  readonly tracked: TrackedClaim;
  /** Monotonic ms since when it has had no answer; `undefined`: every question has one. */
  unansweredSince: number | undefined;
  stopped = false;
  /** Grows with each interruption. The answers to earlier questions do not count any more. */
  round = 0;
  /** Stops listening for the end of its session. */
  stopListening: (() => void) | undefined;
  /** Set while the claim waits: ends that. */
  #wait: WaitController | PlainSignal | undefined;
  /** Monotonic ms at which the last wait for the turn began. */
  #turnSince = 0;
  /** The number of turns in a row that took no time. */
  #polls = 0;
  /** The number of failures in a row. */
  #failures = 0;

  constructor(tracked: TrackedClaim) {
    this.tracked = tracked;
  }

  /** The lock was not free. Resolves when the backend says that another attempt may succeed. `poll` has to follow. */
  waitTurn(): Promise<void> | undefined {
    this.#failures = 0;
    this.#turnSince = monotonicNow();
    return this.tracked.claim.waitTurn?.((this.#wait = WaitController.take()).signal);
  }

  /** Returns the pause before the next attempt; `undefined`: the claim has waited for its turn, and needs none. */
  poll(): Promise<void> | undefined {
    this.#polls += 1;
    if (this.#wait instanceof WaitController) {
      this.#wait.giveBack();
      this.#wait = undefined;
      if (monotonicNow() - this.#turnSince >= 1) this.#polls = 0;
      // The first turn that comes at once is a lost race. More of them in a row must not block the event loop.
      if (this.#polls <= 1) return undefined;
    }
    return this.#pause(pollDelay(backoff(this.#polls, longestPoll)));
  }

  /** An attempt failed. Resolves when it is time for the next one. */
  backOff(): Promise<void> {
    return this.#pause(backoff(this.#failures++));
  }

  /** Ends the present wait, and returns the number of the round that begins. */
  interrupt(): number {
    this.#wait?.abort("nobody waits");
    return (this.round += 1);
  }

  /** Stops asking and waiting. The caller gives up the claim, or uses its hold. */
  stop(): void {
    this.stopped = true;
    this.stopListening?.();
    this.interrupt();
  }

  #pause(ms: number): Promise<void> {
    // A wait for the turn that failed may have left something running.
    this.#wait?.abort("nobody waits");
    const pause = (this.#wait = new PlainSignal());
    return delay(ms, { background: false, signal: pause.signal });
  }
}
