import type { Signal } from "../contract/signal.js";
import { asLockError, hadNoEffect, isRetryable } from "../errors/classify.js";
import { monotonicNow } from "./clock.js";
import { backoff, delay } from "./delay.js";
import { onAbort } from "./on-abort.js";
import { noReplyError, withDeadline } from "./with-deadline.js";

export interface RetryOptions {
  /** The full key, for error messages. */
  readonly key: string;
  /** The monotonic time by which all attempts must have finished. */
  readonly deadline: number;
  /** If true, the retries do not keep the process alive. */
  readonly background?: boolean;
  /** Rejects the call immediately with the signal's reason. A request in flight may still take effect. */
  readonly signal?: Signal | undefined;
  /** Called with each error that leads to a retry. */
  readonly onRetry?: (error: unknown) => void;
}

/**
 * Sends an idempotent request, and repeats it with exponential backoff after retryable errors. Rejects only with a
 * dlock error or the signal's reason.
 */
export function withRetries<Reply>(send: () => Promise<Reply>, options: RetryOptions): Promise<Reply> {
  const { signal } = options;
  if (signal === undefined) return retry(send, options);
  return new Promise((resolve, reject) => {
    const unsubscribe = onAbort(signal, () => reject(signal.reason as Error));
    retry(send, options).finally(unsubscribe).then(resolve, reject);
  });
}

async function retry<Reply>(send: () => Promise<Reply>, options: RetryOptions): Promise<Reply> {
  const { key, deadline, background = false, signal, onRetry } = options;
  const startedAt = monotonicNow();
  let firstUnknown: unknown;
  for (let failures = 0; !signal?.aborted; failures++) {
    try {
      return await withDeadline(send, deadline, () => noReplyError(key, startedAt), { background });
    } catch (error) {
      const delayMs = backoff(failures);
      // Keep the first error with an unknown outcome: that attempt may have taken effect even if a later one did not.
      if (firstUnknown === undefined && !hadNoEffect(error)) firstUnknown = error;
      if (!isRetryable(error) || monotonicNow() + delayMs >= deadline) throw asLockError(firstUnknown ?? error, key);
      onRetry?.(error);
      await delay(delayMs, { background, signal });
    }
  }
  throw signal.reason;
}
