import type { Claim } from "../../contract/claim.js";
import { monotonicNow } from "../../time/clock.js";
import { backoff, delay } from "../../time/delay.js";
import { PlainSignal } from "../../time/plain-signal.js";
import { pollDelay } from "../../time/poll-delay.js";

const maxPollDelayMs = 200;
const cancellation = "the wait was canceled";

/** The pauses between the attempts of one bid. There is one at a time. */
export class Pauses {
  /** The number of consecutive polls. A `waitTurn` that returns immediately counts as a poll. */
  #polls = 0;
  #isWoken = false;
  #current: WaitController | PlainSignal | undefined;

  /** Waits until the backend signals that another attempt may succeed, or until the next poll. */
  async waitTurn(claim: Claim): Promise<void> {
    if (this.#isWoken) return;
    this.#polls += 1;
    if (claim.waitTurn !== undefined) {
      const since = monotonicNow();
      const controller = WaitController.take();
      this.#current = controller;
      await controller.race(claim.waitTurn(controller.signal));
      if (this.#current !== controller) return;
      this.#current = undefined;
      controller.recycle();
      if (monotonicNow() - since >= 1) this.#polls = 0;
      // Two immediate returns are ordinary on a fast key: the claim becomes first, and then the lock is released. More in
      // a row need a delay, or they would block the event loop.
      if (this.#polls <= 2) return;
    }
    await this.sleep(pollDelay(backoff(this.#polls, maxPollDelayMs)));
  }

  /** Never rejects. */
  sleep(ms: number): Promise<void> {
    // A `waitTurn` that failed may have left something running.
    this.#current?.abort(cancellation);
    this.#current = new PlainSignal();
    return delay(ms, { background: false, signal: this.#current.signal });
  }

  /** Ends the current pause. If an attempt is in flight, no `waitTurn` follows it. */
  wake(): void {
    this.#isWoken = true;
    this.#current?.abort(cancellation);
    this.#current = undefined;
  }

  recordAttempt(): void {
    this.#isWoken = false;
  }
}

/** Limits reuse, because some providers never remove their listeners and Node warns at eleven. */
const maxUses = 10;
const maxPoolSize = 100;

const pool: WaitController[] = [];

/** A pooled `AbortController` for `waitTurn`. Creating a controller costs more than the rest of a short wait. */
class WaitController extends AbortController {
  #uses = 0;
  #endRace: (() => void) | undefined;

  /** Takes a controller from the pool, or creates one. */
  static take(): WaitController {
    return pool.pop() ?? new WaitController();
  }

  /** Settles as the wait does, or resolves on an abort, which an adapter may be slow to notice. */
  race(wait: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#endRace = resolve;
      Promise.resolve(wait).then(resolve, reject);
    });
  }

  override abort(reason: unknown): void {
    super.abort(reason);
    this.#endRace?.();
  }

  /** Returns the controller to the pool. Call this only if the wait ended without being aborted. */
  recycle(): void {
    this.#endRace = undefined;
    this.#uses += 1;
    if (this.#uses < maxUses && pool.length < maxPoolSize) pool.push(this);
  }
}
