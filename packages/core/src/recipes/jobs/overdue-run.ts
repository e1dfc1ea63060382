import type { Hold } from "../../engine/holds/hold.js";
import { signReceipt } from "../../engine/holds/receipt.js";
import { monotonicNow } from "../../time/clock.js";
import { delay, settledWithin } from "../../time/delay.js";
import { isKeptForTick } from "./job-hold.js";

const heartbeatIntervalMs = 3_000;

/**
 * Sends heartbeats for the lock of an overdue run, and releases it if it is revoked. A lost hold sends none of its own,
 * and only its holder can end a connection's lock, so `forceRelease` would fail until the end of the tick.
 */
export async function watchOverdueRun(hold: Hold): Promise<void> {
  const { claim } = hold.tracked;
  while (isKeptForTick(hold)) {
    // After a failure, the next heartbeat tries again, or the claim reports its loss.
    const isHeld = await claim.renew?.(hold.keepAlive.ttl).catch(() => true);
    if (!isKeptForTick(hold)) return;
    if (claim.revoked) await settledWithin(hold.request.backendTimeout, [signReceipt(hold.context.provider, hold)]);
    if (isHeld === false || claim.revoked || claim.lost?.aborted) return hold.releaseIfKept();
    await delay(heartbeatIntervalMs, { background: true });
  }
}

/** Releases the lock before it ends the hold, and with that the mark. `runNow` relies on this order. */
export async function releaseOverdueRun(hold: Hold): Promise<void> {
  const deadline = monotonicNow() + hold.request.backendTimeout;
  await hold.tracked.release(deadline, { background: true }, hold.context.releases.begin());
  hold.releaseIfKept();
}
