import type { HoldRegistry } from "../holds/hold-registry.js";
import type { Hold } from "../holds/hold.js";
import { monotonicNow } from "../../time/clock.js";
import type { Waiter } from "../waiting/waiter.js";

const warnAfterMs = 3_000;

/** Warns if a call without a time limit waits for a lock that only a `release()` in this process can free. */
export class SelfDeadlockWarning {
  readonly #holds: HoldRegistry;
  /** A holder that simply takes long looks the same as a missing release, so one warning is enough. */
  #hasWarned = false;

  constructor(holds: HoldRegistry) {
    this.#holds = holds;
  }

  check(waiters: readonly Waiter[]): void {
    if (this.#hasWarned) return;
    const unreleased = new Map<string, readonly Hold[]>();
    const startedBy = monotonicNow() - warnAfterMs;
    for (const { request, since, isEndless } of waiters) {
      if (!isEndless || since > startedBy) continue;
      const { key, limit } = request;
      const holds = unreleased.getOrInsertComputed(key, () => this.#holds.of(key).filter(needsRelease));
      const [hold] = holds;
      // A semaphore's other permits may come back from their holders.
      if (hold === undefined || (holds.length < limit && hold.request.limit > 1)) continue;
      this.#hasWarned = true;
      const message = `A call has waited ${Math.round(monotonicNow() - since)} ms for "${key}", which "${hold.owner}" has acquired in the same process and not released. Is a release() missing? withLock releases automatically.`;
      return this.#holds.emitter.warn({ code: "SELF_DEADLOCK", message, key });
    }
  }
}

function needsRelease({ isLent, usedFor, handleCount, request }: Hold): boolean {
  return isLent && handleCount > 0 && usedFor >= warnAfterMs && request.autoRenew && !request.internal.isLongLived;
}
