import type { Harness, Peer } from "../harness/harness.js";
import { now, sleep } from "../time/clock.js";
import { Countdown } from "../time/countdown.js";
import { isSettledWithin, type Timer } from "../time/deadlines.js";

/** Most waits end within this share of their limit, and those need no further client. */
const unobservedShare = 1 / 4;
/** A backend that has stopped for good must not stop the clock too. */
const maxRoundTripMs = 5_000;
const writeCount = 5;

/** A client that has no part in a test. Its round trips are a clock that stands still while the backend does. */
export class Bystander {
  readonly #harness: Harness;
  readonly #newKey: () => string;
  #peer: Promise<Peer> | undefined;
  #isClosed = false;

  constructor(harness: Harness, newKey: () => string) {
    this.#harness = harness;
    this.#newKey = newKey;
  }

  readonly timer: Timer = async (ms, signal) => {
    await sleep(ms * unobservedShare, signal);
    for (const countdown = new Countdown(ms * (1 - unobservedShare)); !countdown.isOver; countdown.step()) {
      await sleep(countdown.maxStepMs / 2, signal);
      if (signal.aborted) return;
      await this.#roundTrip((peer) => peer.provider.inspect?.(this.#newKey()) ?? this.#useLock(peer));
    }
  };

  /**
   * A `Timer` that ignores its duration, and waits for several writes. They take no time on an idle machine. But a slow
   * disk delays them while reads are answered, and on a busy machine they take as long as opening a connection does.
   */
  readonly afterWrites: Timer = async (_, signal) => {
    for (let count = 0; count < writeCount && !signal.aborted; count++) {
      await this.#roundTrip((peer) => this.#useLock(peer));
    }
  };

  async close(): Promise<void> {
    this.#isClosed = true;
    await (await this.#peer)?.close();
  }

  /** Ignores errors, because they have taken a round trip too. */
  async #roundTrip(request: (peer: Peer) => Promise<unknown>): Promise<void> {
    if (this.#isClosed) return;
    this.#peer ??= this.#harness.open();
    await isSettledWithin(maxRoundTripMs, this.#peer.then(request));
  }

  async #useLock({ provider }: Peer): Promise<void> {
    const request = { owner: "bystander", ttl: 2 * maxRoundTripMs, mode: "exclusive", limit: 1, join: false } as const;
    const claim = provider.claim({ ...request, id: crypto.randomUUID(), key: this.#newKey() });
    await Promise.allSettled([claim.tryAcquire(now() + maxRoundTripMs)]);
    await claim.release();
  }
}
