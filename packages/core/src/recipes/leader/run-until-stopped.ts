import type { Locks } from "../../api/locks.js";
import { checkSignal } from "../../contract/check.js";
import type { Signal } from "../../contract/signal.js";
import { isInBlock } from "../../engine/holds/blocks.js";
import { isInAnySection } from "../../engine/waiting/reentry/section.js";
import { isLockError } from "../../errors/classify.js";
import { LockClosedError } from "../../errors/errors.js";
import { scopeOf } from "../../locks/scope.js";
import { onAbort } from "../../time/on-abort.js";

/**
 * Runs `work` with a signal that aborts with `signal`, or as soon as `close` is called. After `close`, it resolves only
 * when all other locked work has ended too.
 */
export async function runUntilStopped(
  locks: Locks,
  signal: Signal | undefined,
  work: (stop: Signal) => Promise<void>,
): Promise<void> {
  checkSignal(signal);
  const releases = scopeOf(locks)?.coordinator.releases;
  const stop = new AbortController();
  // Not at once, because a listener of the term could call `close` again before its first call has been recorded.
  const onClose = (): void => {
    void Promise.resolve().then(() => stop.abort(new LockClosedError()));
  };
  const subscriptions = [
    signal && onAbort(signal, () => stop.abort(signal.reason)),
    releases && onAbort(releases.closing, onClose),
  ];
  try {
    await work(stop.signal);
  } catch (error) {
    if (!isLockError(error, "LOCK_CLOSED")) throw error;
  } finally {
    for (const unsubscribe of subscriptions) unsubscribe?.();
  }
  // The caller's next line may exit or close a pool, which other locked work still needs. But a caller that holds a
  // lock itself must not wait for `close`, which waits for it.
  if (!releases?.closing.aborted || isInAnySection() || isInBlock()) return;
  await new Promise<void>((resolve) => onAbort(releases.drained, resolve));
}
