import { hostname } from "node:os";
import { processLabel } from "../api/process-label.js";
import type { HolderStatus, LockStatus } from "../contract/lock-status.js";
import type { ProviderNotice } from "../contract/provider.js";
import { holdsOfProcess, isOfProcess } from "../holds/process-holds.js";
import { delay } from "../time/delay.js";
import type { StatusLookup } from "./status-lookup.js";
import { silentThread } from "./threads.js";

/** ms after which a new hold of this process is known to it. */
const answerTime = 250;

/** Resolves with a warning if a holder of the lock has ended: then others wait until its lease is over. */
export async function deadHolder(status: LockStatus, lookup: StatusLookup): Promise<ProviderNotice | undefined> {
  const { key, holders } = status;
  const warning = (holder: HolderStatus, who: string): ProviderNotice => {
    const message = `"${key}" is waited for, and held by ${who}, and the lock is free ${whenFree(holder)}`;
    return { code: "DEAD_HOLDER", message, key };
  };
  const dead = holders.find(({ owner }) => hasEnded(owner));
  // A label of the user's may look like the default one.
  if (dead && !holdsOfProcess(status).some(({ owner }) => owner === dead.owner)) {
    return warning(
      dead,
      `"${dead.owner}", but no such process runs here: unless that is in another container, it has ended`,
    );
  }
  const former = formerSelf(status);
  if (former) {
    await delay(answerTime, { background: true });
    const later = await lookup.inspect(key);
    const who = `"${former.owner}", as this process is called, but by none of its sections: a former process with this name has ended`;
    if (later && formerSelf(later)?.fencingToken === former.fencingToken) return warning(former, who);
  }
  for (const holder of holders) {
    const thread = await silentThread(holder.owner);
    const who = `worker thread ${thread} of this process, which does not answer: unless it computes, it has ended without release()`;
    if (thread !== undefined) return warning(holder, who);
  }
  return undefined;
}

/**
 * Returns the holder that has the label of this very process, and is none of its holds. A process that starts again in a container has the host name
 * and the number of the one before it. A hold of this process is not known either while its answer is on the way.
 */
function formerSelf({ key, holders }: LockStatus): HolderStatus | undefined {
  return holders.find((holder) => holder.owner === processLabel() && !isOfProcess(key, holder));
}

/** True if the default label `host:pid` names a process of this machine that does not run any more. */
function hasEnded(owner: string): boolean {
  const [, host, pid] = /^(.+):(\d+)(?:\/\d+)?$/.exec(owner) ?? [];
  if (host !== hostname()) return false;
  try {
    process.kill(Number(pid), 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

/** Returns the end of a sentence about a lock whose holder is gone. */
function whenFree({ expiresIn }: HolderStatus): string {
  if (expiresIn === undefined) return "when its session is over";
  if (expiresIn === Number.POSITIVE_INFINITY) return "only after forceRelease";
  return `in ${Math.ceil(expiresIn / 1_000)} s`;
}
