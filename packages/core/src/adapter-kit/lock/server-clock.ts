import { monotonicNow } from "../../time/clock.js";
import type { FencingToken } from "../../contract/fencing-token.js";

/** How far a server's clock can plausibly be ahead of the local clock. */
const maxClockSkewMs = 24 * 60 * 60 * 1_000;
const minPlausibleTime = Date.UTC(2020, 0);

/**
 * For backends whose tokens follow the server's clock in microseconds, returns when a token was issued, in milliseconds
 * since the Unix epoch. Returns `undefined` if the token is not a plausible timestamp.
 */
export function tokenTime(token: FencingToken): number | undefined {
  const time = Number(token / 1_000n);
  return time >= minPlausibleTime && time <= Date.now() + maxClockSkewMs ? time : undefined;
}

/** The maximum rate at which two clocks drift apart. NTP slews a clock by at most half of this. */
const maxDriftRate = 0.001;

/**
 * Estimates a server's clock from the timestamps in its replies. The estimate is a lower bound: it is never ahead of
 * the real clock.
 */
export class ServerClock {
  #offsetMicros: number | undefined;
  #sampledAt = 0;

  /** True once the server has reported its time. */
  get known(): boolean {
    return this.#offsetMicros !== undefined;
  }

  /**
   * A lower bound on how far the server's clock is ahead of the local monotonic clock, in microseconds. 0 if unknown.
   */
  get offset(): number {
    return this.#offsetMicros ?? 0;
  }

  /** Converts a local monotonic time in milliseconds to the server's time in microseconds. */
  at(time: number): number {
    return Math.floor(time * 1_000 + this.offset);
  }

  /**
   * A time in microseconds that the server's clock has certainly reached, even if it runs slower than the local clock.
   * `undefined` until the server has reported its time.
   */
  get reached(): number | undefined {
    const now = monotonicNow();
    return this.known ? this.at(now - (now - this.#sampledAt) * maxDriftRate) : undefined;
  }

  /**
   * Records a server timestamp, in microseconds, from the reply to a request that was sent at the monotonic time
   * `sentAt`.
   */
  learn(micros: number, sentAt: number): void {
    // Ignore a corrupted reply. It would poison the offset, and no later reply could correct it.
    if (!Number.isFinite(micros)) return;
    this.#sampledAt = monotonicNow();
    const minOffset = micros - this.#sampledAt * 1_000;
    const maxOffset = micros - sentAt * 1_000;
    if (this.#offsetMicros === undefined || maxOffset < this.#offsetMicros) {
      // Start over: this is the first sample, the server's clock was set back, or a different server replied.
      this.#offsetMicros = minOffset;
    } else {
      this.#offsetMicros = Math.max(this.#offsetMicros, minOffset);
    }
  }
}
