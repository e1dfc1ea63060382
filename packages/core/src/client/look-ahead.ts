import { awaitConfirmation } from "../claims/background-releases.js";
import type { LockHandle } from "../holds/lock-handle.js";
import { releaseAll } from "../holds/lock-set-handle.js";
import { settledWithin } from "../time/delay.js";

/**
 * Tries the keys concurrently, and resolves with the locks before the first key that it did not get within `timeoutMs`.
 * It releases all others, because holding a later key while waiting for an earlier one could deadlock.
 */
export async function tryLeadingKeys(
  keys: readonly string[],
  tryKey: (key: string) => Promise<LockHandle>,
  timeoutMs: number,
): Promise<readonly LockHandle[]> {
  const locks = new Map<string, LockHandle>();
  let isOver = false;
  const tries = keys.map(async (key) => {
    // The caller then waits for this key in the ordinary way, which retries or reports the error.
    const lock = await tryKey(key).catch(() => undefined);
    if (isOver) await lock?.release();
    else if (lock !== undefined) locks.set(key, lock);
  });
  await settledWithin(timeoutMs, tries);
  isOver = true;

  const inOrder = keys.flatMap((key) => locks.get(key) ?? []);
  const firstMissing = keys.findIndex((key) => !locks.has(key));
  if (firstMissing >= 0) await awaitConfirmation(releaseAll(inOrder.splice(firstMissing)));
  return inOrder;
}
