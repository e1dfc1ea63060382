import { monotonicNow } from "@dlock/core/adapter";
import { failedWith } from "./protocol/zookeeper-error.js";
import type { Session } from "./session.js";

/**
 * Runs `work`, and retries it after each reconnect, so `work` must be idempotent. Errors other than `CONNECTION_LOSS`
 * are not retried. Rejects with `CONNECTION_LOSS` once the monotonic time `until` has passed.
 */
export async function retryOnConnectionLoss<Value>(
  session: Session,
  work: () => Promise<Value>,
  until: number = Number.POSITIVE_INFINITY,
): Promise<Value> {
  for (;;) {
    try {
      if (!session.isReady) await session.ready(until);
      return await work();
    } catch (error) {
      if (!failedWith(error, "CONNECTION_LOSS") || monotonicNow() >= until) throw error;
    }
  }
}
