import type { Refusal } from "../../api/try-plan.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import type { HolderStatus } from "../../contract/lock-status.js";
import { markKeyOf, markTag } from "../../contract/mark-key.js";
import type { LockProvider } from "../../contract/provider.js";
import { LockBackendError } from "../../errors/errors.js";
import { backoff } from "../../time/backoff.js";
import { monotonicNow } from "../../time/clock.js";
import { delay } from "../../time/delay.js";

/** The time for which a run keeps its lock, also after its task. Times are monotonic ms. */
export interface RunSpan {
  /** The time of the tick. */
  readonly since: number;
  readonly until: number;
  /** True if an explicit `atLeast` set the end, which a later tick has to respect. */
  readonly isStrict: boolean;
}

/**
 * The proof that a run has finished: a second lock beside the job's, whose owner label describes the run. It needs nothing
 * but the provider contract, and earlier releases see the job's own lock as they always did.
 */
export interface FinishedMark extends RunSpan {
  /** The token of the run's lease. `undefined`: the run's process holds the lock, and releases it when the mark is revoked. */
  readonly leaseToken: FencingToken | undefined;
  /** The token of the mark's own lock. */
  readonly token: FencingToken;
}

/** A process that holds a finished run's lock itself learns of the revocation at its next heartbeat, well within this time. */
export const maxReleaseWaitMs = 30_000;

/** A stored format: see "The mark of a finished run" in docs/jobs.md. Later releases may append fields. */
const labelFormat = new RegExp(`^${markTag} (?:token=(\\d+)|since=(\\d+)) kept=(\\d+) strict=([01])(?: |$)`);

/** Returns the owner label of a mark. */
export function markLabel({ since, until, isStrict }: RunSpan, leaseToken: FencingToken | undefined): string {
  const wallSince = Math.max(0, Math.ceil(Date.now() - (monotonicNow() - since)));
  const run = leaseToken === undefined ? `since=${wallSince}` : `token=${leaseToken}`;
  return `${markTag} ${run} kept=${Math.floor(until - since)} strict=${isStrict ? 1 : 0}`;
}

/** Resolves with the holder of a key, if there is exactly one. */
export async function soleHolder(provider: LockProvider, key: string): Promise<HolderStatus | undefined> {
  const status = await provider.inspect?.(key, { holdersOnly: true, keepTokens: true });
  return status?.holders.length === 1 ? status.holders[0] : undefined;
}

/** Resolves with the mark of a job. It may be that of an earlier run than the one that holds the lock now. */
export async function readMark(provider: LockProvider, key: string): Promise<FinishedMark | undefined> {
  const holder = await soleHolder(provider, markKeyOf(key));
  const fields = labelFormat.exec(holder?.owner ?? "");
  if (holder === undefined || fields === null) return undefined;
  const [, leaseToken, wallSince, kept, strict] = fields;
  const common = { token: holder.fencingToken, isStrict: strict === "1" };
  if (leaseToken === undefined) {
    const since = monotonicNow() - (Date.now() - Number(wallSince));
    return { ...common, leaseToken, since, until: since + Number(kept) };
  }
  if (holder.expiresIn === undefined || !Number.isFinite(holder.expiresIn)) return undefined;
  // The mark expires with the lease, so the backend's clock tells the age of the run, whatever the clocks of the processes say.
  const until = monotonicNow() + holder.expiresIn;
  return { ...common, leaseToken: BigInt(leaseToken), since: until - Number(kept), until };
}

/**
 * Frees the lock of the run that wrote the mark, and the mark. Each request names a token, because the mark may be that of an
 * earlier run. Waits until `waitUntil` (monotonic ms) for a process that holds the lock itself, and rejects after that.
 */
export async function endFinishedRun(refusal: Refusal, mark: FinishedMark, waitUntil: number): Promise<void> {
  const { provider, key } = refusal;
  const { leaseToken, token } = mark;
  if (leaseToken !== undefined) {
    await refusal.send(async () => provider.evict?.(key, leaseToken));
    // The next run would have to remove this mark before it writes its own. The lock is free now, so a failure here
    // must not cost the run.
    await refusal.send(async () => provider.evict?.(markKeyOf(key), token)).catch(() => {});
    return;
  }
  await refusal.send(async () => provider.revoke?.(markKeyOf(key), token));
  // The holder releases the job's lock first, and its mark after that.
  for (let polls = 0; monotonicNow() < waitUntil; polls++) {
    await delay(backoff(polls, 250), { background: true });
    const current = await refusal.send(() => readMark(provider, key));
    if (current?.token !== token) return;
  }
  const what = `The process that finished the last run of "${key}" was asked to release its lock, and has not done so yet.`;
  throw new LockBackendError(`${what} Try again after its next heartbeat.`, { key, retryable: true });
}
