import { hostname } from "node:os";
import { processLabel } from "../../api/lock-request.js";
import type { Severity } from "../../api/severity.js";
import type { HolderStatus, LockStatus } from "../../contract/lock-status.js";
import { markKeyOf, markTag } from "../../contract/mark-key.js";
import type { ProviderNotice } from "../../contract/provider.js";
import { hasLeftLease } from "./holds/left-leases.js";
import { holdsOfProcess, isOfProcess } from "../holds/process-holds.js";
import { delay } from "../../time/delay.js";
import type { StatusLookup } from "./status-lookup.js";
import { unresponsiveThread } from "./threads.js";

/** Time for an in-flight grant to arrive, so that a new hold of this process is not mistaken for a dead one. */
const responseTimeoutMs = 250;

/**
 * Resolves with a warning if a holder of the lock seems to have exited, which blocks the waiters until its lease
 * expires.
 */
export async function deadHolderWarning(status: LockStatus, lookup: StatusLookup): Promise<ProviderNotice | undefined> {
  const { key, holders } = status;
  const warning = async (holder: HolderStatus, who: string): Promise<ProviderNotice | undefined> => {
    if (await isFinishedJob(key, holder, lookup)) return undefined;
    // A lease that was left to expire is stored like any other.
    const cooldown = Number.isFinite(holder.expiresIn)
      ? " That is harmless if it left the lock on purpose, as a cooldown with expireIn() or after a job."
      : "";
    const message = `A call is waiting for "${key}", which is held by ${who}.${cooldown} The lock will be free ${whenFree(holder)}`;
    return { code: "DEAD_HOLDER", severity: severityFor(holder), message, key };
  };
  const dead = holders.find(({ owner }) => hasExited(owner));
  // A custom owner label may resemble `host:pid`, so first rule out that this process holds the lock under that label.
  if (dead && !holdsOfProcess(status).some(({ owner }) => owner === dead.owner)) {
    return warning(
      dead,
      `"${dead.owner}", but no such process is running on this host. Unless it runs in another container, it has exited`,
    );
  }
  const predecessor = predecessorOf(status);
  if (predecessor) {
    await delay(responseTimeoutMs, { background: true });
    const later = await lookup.inspect(key);
    const who = `"${predecessor.owner}". That is this process's label, but not one of its locks. Unless a request of this process was delayed or lost, an earlier process with the same label has exited`;
    if (later && predecessorOf(later)?.fencingToken === predecessor.fencingToken) return warning(predecessor, who);
  }
  for (const { owner, fencingToken } of holders) {
    const thread = await unresponsiveThread(owner);
    if (thread === undefined) continue;
    // A thread that has released the lock and exited does not reply either.
    const later = await lookup.inspect(key);
    const holder = later?.holders.find((candidate) => candidate.fencingToken === fencingToken);
    const who = `worker thread ${thread} of this process, which does not respond. Unless it is busy, it has exited without calling release()`;
    if (holder) return warning(holder, who);
  }
  return undefined;
}

/** A lease may be a cooldown, and ends by itself. A lock that belongs to a session cannot be left on purpose. */
function severityFor({ expiresIn }: HolderStatus): Severity {
  if (expiresIn === undefined) return "warning";
  return Number.isFinite(expiresIn) ? "info" : "critical";
}

/** The lock of a finished job is meant to outlive its process. */
async function isFinishedJob(key: string, { fencingToken }: HolderStatus, lookup: StatusLookup): Promise<boolean> {
  const mark = await lookup.inspect(markKeyOf(key));
  return mark?.holders.some(({ owner }) => owner.startsWith(`${markTag} token=${fencingToken} `)) === true;
}

/**
 * Returns a holder that has this process's label but is not one of its holds. That happens when a process restarts in a
 * container and gets its predecessor's host name and PID. It also happens briefly while a grant for this process is in
 * flight.
 */
function predecessorOf({ key, holders }: LockStatus): HolderStatus | undefined {
  if (hasLeftLease(key)) return undefined;
  return holders.find((holder) => holder.owner === processLabel() && !isOfProcess(key, holder));
}

/** True if `owner` is a default `host:pid` label, and names a process on this machine that is no longer running. */
function hasExited(owner: string): boolean {
  const [, host, pid] = /^(.+):(\d+)(?:\/\d+)?$/.exec(owner) ?? [];
  if (host !== hostname()) return false;
  try {
    process.kill(Number(pid), 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

/** Describes when the lock of a dead holder becomes free, as the end of a sentence. */
function whenFree({ expiresIn }: HolderStatus): string {
  if (expiresIn === undefined) return "when its session expires";
  if (expiresIn === Number.POSITIVE_INFINITY) return "only after forceRelease";
  return `in ${Math.ceil(expiresIn / 1_000)} s`;
}
