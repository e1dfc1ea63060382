import assert from "node:assert/strict";
import type { Lock, Locks, Signal } from "@dlock/core";
import { now } from "../time/clock.js";
import type { TestContext } from "./context.js";

/** Resolves with the time at which the signal aborts. */
export function abortTime(signal: Signal): Promise<number> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(now());
    signal.addEventListener("abort", () => resolve(now()), { once: true });
  });
}

/**
 * Resolves when a call on `locks` next finds the held key contended. Rejects if the call gets the lock instead, which
 * would otherwise look like a timeout. If the key's `holder` knows by then that it lost the lock, that is the error.
 */
export function untilContended(
  locks: Locks,
  holder: Pick<Lock, "key"> & Partial<Pick<Lock, "throwIfLost">>,
): Promise<void> {
  const isGranted = new Promise<boolean>((resolve) => {
    locks.on("contended", () => resolve(false));
    locks.on("acquired", ({ key }) => {
      if (key === holder.key) resolve(true);
    });
  });
  return isGranted.then((wasGranted) => {
    if (!wasGranted) return;
    holder.throwIfLost?.();
    assert.fail("a held lock was granted to another call");
  });
}

/**
 * Records when the event loop runs. A process cannot be blamed for missing an event while its event loop is blocked.
 */
export class EventLoopMonitor {
  readonly #ticks: number[] = [];

  /** Records until the test ends. */
  constructor(context: TestContext) {
    const timer = setInterval(() => this.#ticks.push(now()), 3);
    context.finally(() => clearInterval(timer));
  }

  /** Returns true if the event loop ran between the two times. */
  wasRunning(from: number, to: number): boolean {
    return this.#ticks.filter((tick) => from < tick && tick < to).length > 2;
  }
}

/**
 * Asserts that the holder was notified of its loss before the next holder got the lock. A late notification is excused
 * if the event loop was blocked.
 */
export function assertLossReportedFirst(notifiedAt: number, grantedAt: number, eventLoop: EventLoopMonitor): void {
  const lateMs = Math.round(notifiedAt - grantedAt);
  assert.equal(
    eventLoop.wasRunning(grantedAt, notifiedAt),
    false,
    `the next holder was granted the lock ${lateMs} ms before the previous holder was notified of its loss`,
  );
}

/**
 * Asserts that the hold is still valid and excludes `others`. Rejects with `LockLostError` instead if the holder knows
 * that it lost the lock. A machine stall can expire a short hold, and another client getting the lock then does not
 * violate mutual exclusion.
 */
export async function assertKeepsOut(lock: Lock, others: Locks): Promise<void> {
  const taken = await others.tryAcquire(lock.key);
  lock.throwIfLost();
  assert.ok(taken === undefined, "another client got the lock while its holder was certain of it");
}
