import { setTimeout as delay } from "node:timers/promises";
import type { Locks, LockStatus } from "@dlock/core";
import { report } from "../terminal/output.js";
import { holderText } from "../terminal/status-lines.js";

const quietMs = 1_000;
const maxLookupMs = 2_000;

/** Resolves with the holders of a lock, for a message. Resolves with none if the backend does not name them in time. */
export function holdersOf(locks: Locks, key: string): Promise<LockStatus["holders"]> {
  const lookup = locks.inspect(key).then(
    ({ holders }) => holders,
    () => [],
  );
  return Promise.race([lookup, delay(maxLookupMs, [], { ref: false })]);
}

/** Says once who holds the lock, if the wait lasts longer than a second. `waitEnded` aborts when the wait is over. */
export async function announceWait(locks: Locks, key: string, waitEnded: AbortSignal): Promise<void> {
  // The lock may be between two holders, or the backend may be slow.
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
