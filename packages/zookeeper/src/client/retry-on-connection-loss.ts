import { monotonicNow } from "@dlock/core/adapter";
import { failedWith } from "./protocol/zookeeper-error.js";
import type { Session } from "./session.js";

/**
 * Does the work again on the next connection whenever a connection breaks. The work must be safe to repeat. Rejects with
 * `CONNECTION_LOSS` at `until` (monotonic ms; default: never), and with any other error of the work.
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
