import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { now } from "../../history/event.js";
import type { Burst } from "../worker-config.js";
import type { WorkerContext } from "../worker-context.js";

/** The ttl and the `backendTimeout` of a burst. They are long enough that a busy machine alone fails no call. */
export const burstTtlMs = 3_000;
/** Starting all calls in one turn of the event loop would block the renewals of this worker's other locks. */
const callsPerTurn = 100;

/** Calls `withLock` on many keys that no other caller uses, and records how many of the calls failed. */
export async function runBurst({ opened, record }: WorkerContext, burst: Burst): Promise<void> {
  const { calls, holdMs, intervalMs = 0, waitTimeout } = burst;
  const from = now();
  const name = crypto.randomUUID();
  const options = { ttl: burstTtlMs, backendTimeout: burstTtlMs, ...(waitTimeout !== undefined && { waitTimeout }) };
  const errors: unknown[] = [];
  const pending: Promise<unknown>[] = [];
  for (let call = 1; call <= calls; call++) {
    const result = opened.locks.withLock(`${name}:${call}`, options, () => (holdMs > 0 ? sleep(holdMs) : undefined));
    pending.push(result.catch((error: unknown) => errors.push(error)));
    const nextCallInMs = from + call * intervalMs - now();
    if (nextCallInMs > 0) await sleep(nextCallInMs);
    else if (call % callsPerTurn === 0) await nextTurn();
  }
  await Promise.all(pending);
  record({ op: "burst", from, calls, failed: errors.length, ...(errors.length > 0 && { why: String(errors[0]) }) });
}
