import { LockConfigError } from "../errors/errors.js";
import type { Hold } from "./hold.js";

/** Does what `Lock.downgrade` says. */
export async function downgrade(hold: Hold): Promise<void> {
  if (hold.certainMode === "shared") return;
  const { key, keepAlive } = hold;
  if (!canDowngrade(hold)) {
    const accepted = "a lock without a limit, of a backend that turns an exclusive one into a shared one in one step";
    throw new LockConfigError("downgrade", hold.mode, accepted, key);
  }
  await keepAlive.change(async () => {
    if (hold.shares > 1) {
      throw new LockConfigError(
        "downgrade",
        hold.mode,
        "a hold that nobody else shares, who counts on being alone",
        key,
      );
    }
    await sendDowngrade(hold);
  });
}

/** Downgrades a hold that only readers rely on, if the backend can. Never rejects: readers are safe in either mode. */
export async function downgradeForReaders(hold: Hold): Promise<void> {
  if (!hold.hasOnlyReaders || !canDowngrade(hold)) return;
  const step = async (): Promise<void> => {
    // A writer may have entered while this waited for a renewal.
    if (hold.hasOnlyReaders) await sendDowngrade(hold);
  };
  await hold.keepAlive.change(step).catch(() => {});
}

function canDowngrade({ tracked, request }: Hold): boolean {
  return tracked.claim.downgrade !== undefined && request.limit === 1;
}

async function sendDowngrade(hold: Hold): Promise<void> {
  // It may take effect without an answer.
  hold.mode = "shared";
  if (!(await hold.tracked.claim.downgrade?.())) hold.keepAlive.lose("was ended by the backend");
  hold.certainMode = "shared";
}
