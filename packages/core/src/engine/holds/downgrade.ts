import { LockConfigError } from "../../errors/config-error.js";
import type { Hold } from "./hold.js";

/** Implements `Lock.downgrade`. `checkHandle` throws if the caller's handle has been released. */
export async function downgrade(hold: Hold, checkHandle: () => void): Promise<void> {
  if (hold.confirmedMode === "shared") return;
  const { key, keepAlive } = hold;
  if (!canDowngrade(hold)) {
    const accepted = "a lock without a limit, on a backend that supports atomic downgrades";
    const message = `Cannot downgrade "${key}": that requires ${accepted}, which excludes quorums, the SQL strategy "for-update", backends without readers, and migrations that include one of them. Keep the exclusive lock, or release it and acquire a shared one.`;
    throw new LockConfigError({ field: "downgrade", value: hold.mode, accepted, key, message });
  }
  await keepAlive.change(async () => {
    // This step may have waited behind a renewal, and the only handle left may be that of a nested writer.
    checkHandle();
    if (hold.handleCount > 1) {
      const message = `Cannot downgrade "${key}": reentrant calls share this lock and rely on it being exclusive. Downgrade after they have released it.`;
      throw new LockConfigError({
        field: "downgrade",
        value: hold.mode,
        accepted: "a lock that no reentrant call shares",
        key,
        message,
      });
    }
    await sendDowngrade(hold);
  });
}

/**
 * Downgrades an exclusive hold once only readers use it, if the backend supports that. Never rejects, because readers
 * are safe in either mode.
 */
export async function downgradeForReaders(hold: Hold): Promise<void> {
  if (!hold.hasOnlyReaders || !canDowngrade(hold)) return;
  const step = async (): Promise<void> => {
    // A writer may have entered while this step was queued behind a renewal.
    if (hold.hasOnlyReaders) await sendDowngrade(hold);
  };
  await hold.keepAlive.change(step).catch(() => {});
}

function canDowngrade({ tracked, request }: Hold): boolean {
  return tracked.claim.downgrade !== undefined && request.limit === 1;
}

async function sendDowngrade(hold: Hold): Promise<void> {
  // Assume shared mode before sending, because the request may take effect even if no reply arrives.
  hold.mode = "shared";
  const isHeld = await hold.tracked.claim.downgrade?.();
  if (!isHeld) hold.keepAlive.lose("was ended by the backend");
  hold.confirmedMode = "shared";
}
