import { LockConfigError } from "../errors/errors.js";
import type { Hold } from "./hold.js";

/** Does what `Lock.downgrade` says. */
export async function downgrade(hold: Hold): Promise<void> {
  if (hold.certainMode === "shared") return;
  const { key, keepAlive } = hold;
  const { claim } = hold.tracked;
  if (claim.downgrade === undefined || hold.request.limit !== 1) {
    const accepted = "a lock without a limit, of a backend that turns an exclusive one into a shared one in one step";
    throw new LockConfigError("downgrade", hold.mode, accepted, key);
  }
  await keepAlive.change(async () => {
    if (hold.shares > 1)
      throw new LockConfigError(
        "downgrade",
        hold.mode,
        "a hold that nobody else shares, who counts on being alone",
        key,
      );
    // It may take effect without an answer.
    hold.mode = "shared";
    if (!(await claim.downgrade?.())) keepAlive.lose("was ended by the backend");
    hold.certainMode = "shared";
  });
}
