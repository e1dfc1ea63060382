import type { HoldCapacity, LockProvider } from "../contract/provider.js";
import { LockBackendError, LockConfigError } from "../errors/errors.js";
import type { HoldRegistry } from "../holds/hold-registry.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import type { Waiter } from "./waiter.js";

/** ms that a deadlock has to last: until then, waits that end by themselves and releases on their way are over. */
const deadlockDelay = 1_000;

const remedy = 'an SQL backend takes more with a larger "connections", or with the strategy "version"';

/** Throws `LockConfigError` if the process cannot hold the locks of all these keys at the same time. */
export function checkCapacity(provider: LockProvider, keys: readonly string[]): void {
  const counts = new Map<HoldCapacity, number>();
  for (const key of keys) {
    const capacity = provider.capacityFor?.(key);
    if (capacity) counts.set(capacity, (counts.get(capacity) ?? 0) + 1);
  }
  for (const [{ most }, count] of counts) {
    if (count > most) throw new LockConfigError("keys", `${count} keys`, `${most} at most: ${remedy}`);
  }
}

/**
 * Ends a wait that closes a circle: each lock that the process can hold belongs to a section that waits for a further
 * one.
 */
export function watchCapacity(
  capacity: HoldCapacity,
  waiter: Waiter,
  holds: HoldRegistry,
  all: () => readonly Waiter[],
): void {
  const uses = (key: string): boolean => holds.provider.capacityFor?.(key) === capacity;
  const check = (): void => {
    if (!waiter.waiting) return;
    const held = holds.all().filter(({ keepAlive, key }) => !keepAlive.ended && uses(key));
    // Waits with a deadline come to their end by themselves.
    const endless = all().filter(({ deadline, request }) => deadline === Number.POSITIVE_INFINITY && uses(request.key));
    const waiting = new Set(endless.flatMap(({ outerHolds }) => outerHolds));
    if (held.length < capacity.most || !held.every((hold) => waiting.has(hold))) return;
    const { key } = waiter.request;
    const message = `"${key}" cannot be had: this process can hold ${capacity.most} locks at a time, and each of them belongs to a section that waits for a further one; ${remedy}`;
    waiter.fail(new LockBackendError(message, { key, noEffect: true }));
  };
  new DeadlineTimer(check, { background: true }).set(monotonicNow() + deadlockDelay);
}
