import { matchesPattern } from "../../contract/key-pattern.js";
import type { LockStatus } from "../../contract/lock-status.js";
import { keepProcessAlive } from "../../time/keep-process-alive.js";

const maxConcurrency = 100;

/**
 * Implements `LockProvider.list` on top of `inspect`. `pages` must yield, in batches, every key that may have a lock.
 * The keys that match `pattern` are inspected, and those with a holder or a waiter are yielded.
 */
export async function* listLocks(
  pages: AsyncIterable<readonly string[]>,
  pattern: string,
  inspect: (key: string) => Promise<LockStatus>,
): AsyncGenerator<LockStatus, void> {
  const reader = pages[Symbol.asyncIterator]();
  for (;;) {
    // An adapter's connections do not keep the process alive.
    const page = await keepProcessAlive(reader.next());
    if (page.done) return;
    const keys = page.value.filter((key) => matchesPattern(pattern, key));
    for (let start = 0; start < keys.length; start += maxConcurrency) {
      const statuses = await Promise.all(keys.slice(start, start + maxConcurrency).map(inspect));
      for (const status of statuses) {
        if (status.holders.length + status.waiters.length > 0) yield status;
      }
    }
  }
}
