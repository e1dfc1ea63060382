const repeatIntervalMs = 600_000;
const minRelapseIntervalMs = 1_000;

/**
 * Limits the warnings about one member. An outage that lasts is reported every ten minutes. A new one is reported
 * sooner, after an interval that quadruples while the member flaps, and starts over once it has been stable.
 */
export class OutageThrottle {
  #lastDownAt = Number.NEGATIVE_INFINITY;
  #warnedAt = Number.NEGATIVE_INFINITY;
  #relapseIntervalMs = minRelapseIntervalMs;

  /** Records that the member is down, and returns true if that deserves a warning. */
  record(outageSince: number, now: number): boolean {
    const wasStable = now - this.#lastDownAt >= repeatIntervalMs;
    this.#lastDownAt = now;
    const isNewOutage = outageSince > this.#warnedAt;
    if (now - this.#warnedAt < (isNewOutage ? this.#relapseIntervalMs : repeatIntervalMs)) return false;
    this.#warnedAt = now;
    if (wasStable) this.#relapseIntervalMs = minRelapseIntervalMs;
    else if (isNewOutage) this.#relapseIntervalMs = Math.min(4 * this.#relapseIntervalMs, repeatIntervalMs);
    return true;
  }
}
