import assert from "node:assert/strict";
import type { Lock, Locks, Signal } from "@dlock/core";
import { now } from "../time/clock.js";
import type { LawContext } from "./law-context.js";

/** Resolves with the time at which the signal aborts. */
export function abortTime(signal: Signal): Promise<number> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(now());
    signal.addEventListener("abort", () => resolve(now()), { once: true });
  });
}

/** Resolves when a call of these locks has learned that the lock is not free. */
export function untilContended(locks: Locks): Promise<void> {
  return new Promise((resolve) => {
    const off = locks.on("contended", () => {
      off();
      resolve();
    });
  });
}

/** Observes whether the event loop runs. While it is blocked, this process cannot notice anything. */
export class EventLoopMonitor {
  readonly #ticks: number[] = [];

  /** Observes it until the law is over. */
  constructor(law: LawContext) {
    const timer = setInterval(() => this.#ticks.push(now()), 3);
    law.finally(() => clearInterval(timer));
  }

  /** Returns true if the event loop ran between two moments. */
  wasRunning(from: number, to: number): boolean {
    return this.#ticks.filter((tick) => from < tick && tick < to).length > 2;
  }
}

/** Asserts that the holder learned of its loss before the next holder got the lock. A delay is allowed while the event loop was blocked. */
export function assertLossReportedFirst(toldAt: number, grantedAt: number, eventLoop: EventLoopMonitor): void {
  const late = Math.round(toldAt - grantedAt);
  assert.equal(
    eventLoop.wasRunning(grantedAt, toldAt),
    false,
    `the next holder was granted the lock ${late} ms before the loss was told`,
  );
}

/**
 * Asserts that the hold goes on, and keeps the others out. Rejects with `LockLostError` if the holder knows of its loss: a machine that stands
 * still ends a short hold, and that others get the lock then is no overlap.
 */
export async function assertKeepsOut(lock: Lock, others: Locks): Promise<void> {
  const taken = await others.tryAcquire(lock.key);
  lock.throwIfLost();
  assert.ok(taken === undefined, "another client got the lock while its holder was certain of it");
}
