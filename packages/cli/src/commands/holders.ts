import { setTimeout as delay } from "node:timers/promises";
import type { Locks, LockStatus } from "@dlock/core";
import { settledWithin } from "@dlock/core/adapter";
import { report } from "../terminal/output.js";
import { holderText } from "../terminal/status-lines.js";

const quietMs = 1_000;
const maxLookupMs = 2_000;

/**
 * Looks up the holders of a lock for use in a message. Resolves with an empty array if the lookup fails or times out.
 */
export async function holdersOf(locks: Locks, key: string): Promise<LockStatus["holders"]> {
  const lookup = locks.inspect(key).then(
    ({ holders }) => holders,
    () => [],
  );
  return (await settledWithin(maxLookupMs, [lookup], { background: true })) ? lookup : [];
}

/**
 * Prints the lock's holder once, if the wait lasts longer than a second. The caller aborts `waitEnded` when the wait is
 * over.
 */
export async function announceWait(locks: Locks, key: string, waitEnded: AbortSignal): Promise<void> {
  // Retry with exponential backoff: a lookup finds no holder if the lock is changing hands or the backend is slow.
  for (let delayMs = quietMs; ; delayMs *= 2) {
    await delay(delayMs, undefined, { ref: false });
    if (waitEnded.aborted) return;
    const [holder, ...others] = await holdersOf(locks, key);
    if (waitEnded.aborted) return;
    if (holder === undefined) continue;
    const more = others.length === 0 ? "" : `, and ${others.length} more`;
    return report(`waiting for "${key}", ${holderText(holder)}${more}`, false);
  }
}
