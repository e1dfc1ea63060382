import type { Task } from "../../api/locks.js";
import { runAndRelease } from "../../locks/scoped-locks.js";
import type { Hold } from "../../engine/holds/hold.js";
import { Takeover, type TicketCall } from "./takeover.js";
import { openClaim } from "./ticket-calls.js";

/**
 * Implements `withTicket`. The return to the ticket takes the place of the claim's release, so it happens after the
 * last nested hold has ended, and is retried like a release.
 */
export async function runWithTicket<Result>(
  call: TicketCall,
  retryTtlMs: number,
  task: Task<Result>,
): Promise<{ result: Result } | undefined> {
  let hasStarted = false;
  let failedHold: Hold | undefined;
  const shouldReturn = (): boolean => !hasStarted || (failedHold !== undefined && canReturn(failedHold));
  const takeover = new Takeover(call, openClaim(call), () => (shouldReturn() ? retryTtlMs : 0));
  const lock = await takeover.acquire();
  if (lock === undefined) return undefined;

  const runTask = async (): Promise<Result> => {
    hasStarted = true;
    try {
      return await task(lock);
    } catch (error) {
      // Wait here, where the lease is still being renewed.
      await takeover.settle();
      if (!lock.checkEnded()) {
        failedHold = lock.hold;
        // The ticket counts as a writer, so that a nested reader that outlives the task does not downgrade the lock.
        failedHold.writerCount += 1;
      }
      throw error;
    }
  };
  try {
    return { result: await runAndRelease(lock, runTask) };
  } finally {
    // `runAndRelease` waits only briefly for the backend, and a retry that came before the return would be refused.
    if (failedHold !== undefined) await lock.release();
  }
}

/** After a loss, a nested task may still be running, and the next delivery must not overlap it. */
function canReturn({ mode, keepAlive }: Hold): boolean {
  return mode === "exclusive" && keepAlive.checkLoss() === undefined;
}
