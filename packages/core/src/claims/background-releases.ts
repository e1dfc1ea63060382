import { monotonicNow } from "../time/clock.js";
import { delay, settledWithin } from "../time/delay.js";
import { PlainSignal } from "../time/plain-signal.js";
import { awaitConfirmation } from "./await-confirmation.js";
import type { TrackedClaim } from "./tracked-claim.js";

/** Releases claims in the background, and knows for `close` which releases have not come to their end yet. */
export class BackgroundReleases {
  readonly #closed = new PlainSignal();
  #unfinished = 0;
  /** Called when the last release on its way has come to its end. */
  #onFinished: () => void = () => {};

  /**
   * Releases a claim that nobody waits for. A process that ends meanwhile leaves it to its ttl only where the backend fails.
   * `backendTimeout`: ms for the first tries.
   */
  abandon(claim: TrackedClaim, backendTimeout: number): void {
    const until = monotonicNow() + backendTimeout;
    void awaitConfirmation(claim.release(until, { background: true }, this.begin()));
  }

  /**
   * Abandons the claim at `at` (monotonic ms), if it needs that. Nothing waits for it, `close` neither: the claim ends
   * by itself anyway.
   */
  abandonAt(at: number, claim: TrackedClaim, backendTimeout: number): void {
    // The timer keeps the whole claim in memory, for a day in the case of a daily job.
    if (!claim.needsLateRelease) return;
    const { signal } = this.#closed;
    void delay(at - monotonicNow(), { background: true, signal }).then(
      () => signal.aborted || this.abandon(claim, backendTimeout),
    );
  }

  /** Makes `finished` wait for a release that begins. Returns the function to call when it has come to its end. */
  begin(): () => void {
    this.#unfinished += 1;
    return this.#end;
  }

  /** Drops what was planned by `abandonAt`, now and later. */
  close(): void {
    this.#closed.abort("closed");
  }

  /** Resolves when all releases have come to their end, after `timeout` ms at the latest. */
  async finished(timeout: number): Promise<void> {
    if (this.#unfinished === 0) return;
    await settledWithin(timeout, [new Promise<void>((resolve) => (this.#onFinished = resolve))]);
  }

  readonly #end = (): void => {
    this.#unfinished -= 1;
    if (this.#unfinished === 0) this.#onFinished();
  };
}
