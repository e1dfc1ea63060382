import type { Lock } from "../../api/lock.js";
import { KeepAlive } from "../../engine/renewal/keep-alive.js";
import { type Grant, TrackedClaim } from "../../engine/claims/tracked-claim.js";
import { minTtlMs } from "../../contract/check.js";
import { newClaimId } from "../../contract/claim-request.js";
import { isLease } from "../../contract/claim.js";
import type { FencingToken } from "../../contract/fencing-token.js";
import { markKeyOf } from "../../contract/mark-key.js";
import { isRetryable } from "../../errors/classify.js";
import type { Hold } from "../../engine/holds/hold.js";
import { LockHandle } from "../../engine/holds/lock-handle.js";
import { backoff, delay } from "../../time/delay.js";
import { monotonicNow } from "../../time/clock.js";
import { onAbort } from "../../time/on-abort.js";
import { noReplyError, withDeadline } from "../../time/with-deadline.js";
import { occupyConnection } from "./occupied-connections.js";
import { releaseOverdueRun } from "./overdue-run.js";
import { markLabel, readMark, type RunSpan } from "./finished-mark.js";
import { isKeptForTick } from "./job-hold.js";

/** Bounds the retries for writing a mark. Giving up is harmless, except that the run cannot be replaced early. */
const markTimeoutMs = 3_000;
/**
 * Kept short because the holder of a connection lock only notices a revocation at its next heartbeat, every third of
 * the ttl.
 */
const connectionMarkTtlMs = 9_000;

/** Lets a run's lease expire at the end of its span, and marks the run as finished. Never rejects. */
export async function leaveFinished(lock: Lock, span: RunSpan): Promise<void> {
  // The lease of an overdue run already ends with its span.
  const hold = lock instanceof LockHandle && lock.hold.isKeptAfterLoss ? lock.hold : markableHold(lock, span);
  // A mock lock in a user's test may not return a promise.
  const left = Promise.resolve(lock.expireIn(Math.max(0, span.until - monotonicNow()))).catch(() => false);
  // If a critical section started by the task still shares the hold, the run has not finished.
  if (hold === undefined || hold.handleCount > 0) return;
  if (!hasLeaseMarks(hold)) return;
  const done = hold.context.releases.begin();
  if ((await left) || hold.isKeptAfterLoss) await markLease(hold, hold.fencingToken, span);
  done();
}

/** Marks the lease with this token, which `hold` has left behind, as that of a finished run. Never rejects. */
export async function markLease(hold: Hold, token: FencingToken, span: RunSpan): Promise<void> {
  if (hasLeaseMarks(hold)) await retry((deadline) => writeLeaseMark(hold, token, span, deadline));
}

function hasLeaseMarks({ context: { provider } }: Hold): boolean {
  if (provider.inspect === undefined) return false;
  // The mark identifies the lease by its token, which is only safe if no later lease can get the same token.
  return provider.evict !== undefined && provider.guarantees.fencing !== "best-effort";
}

/**
 * Marks a run as finished on a backend whose locks end with their process. `marked` resolves when the mark has been
 * written or skipped. `over` resolves when this process should release the lock: at the end of the span, or when
 * another caller revokes the mark. It is absent if the lock can be released now. Neither promise rejects.
 */
export function keepFinished(lock: Lock, span: RunSpan): { marked: Promise<void>; over?: Promise<void> } {
  if (lock instanceof LockHandle) lock.hold.cooldown = { ...span, lock };
  if (lock instanceof LockHandle && isKeptForTick(lock.hold)) {
    return { marked: markOverdueRun(lock.hold, span) };
  }
  if (span.until <= monotonicNow()) return { marked: Promise.resolve() };
  const ended = new AbortController();
  const stopListening = onAbort(lock.signal, () => ended.abort());
  const over = delay(span.until - monotonicNow(), { background: false, signal: ended.signal }).then(stopListening);
  const hold = markableHold(lock, span);
  if (hold === undefined) return { marked: Promise.resolve(), over };
  const { provider, emitter } = hold.context;
  const capacity = provider.capacityFor?.(lock.key);
  // If each lock takes a connection from a limited pool, marks would starve the application's own locks.
  if (capacity !== undefined) {
    hold.onEnd(occupyConnection(capacity, lock.key, emitter));
    void watchForRevocation(hold);
    return { marked: Promise.resolve(), over };
  }
  if (provider.revoke === undefined) return { marked: Promise.resolve(), over };
  const marked = retry((deadline) => holdMark(hold, span, deadline, () => ended.abort()));
  return { marked, over };
}

async function markOverdueRun(hold: Hold, span: RunSpan): Promise<void> {
  const { provider } = hold.context;
  const canMark = provider.inspect && provider.revoke && provider.capacityFor?.(hold.key) === undefined;
  // If a critical section started by the task still shares the hold, the run has not finished.
  if (!canMark || hold.handleCount > 1) return;
  const onRevoked = (): void => {
    void releaseOverdueRun(hold);
  };
  await retry((deadline) => holdMark(hold, span, deadline, onRevoked));
}

/**
 * Sends heartbeats as often as a mark would, until the hold ends. The hold's own ttl is most of the period, so it would
 * take hours to notice a forced release.
 */
async function watchForRevocation(hold: Hold): Promise<void> {
  const ended = new AbortController();
  hold.onEnd(() => ended.abort());
  for (;;) {
    await delay(connectionMarkTtlMs / 3, { background: true, signal: ended.signal });
    if (ended.signal.aborted) return;
    // The lock's own signal reports a loss.
    await hold.keepAlive.extend().catch(() => {});
  }
}

/**
 * Returns the lock's hold, or `undefined` if it cannot be marked: it has ended or is about to, it comes from another
 * version of this package, or its provider has no `inspect`.
 */
function markableHold(lock: Lock, { until }: RunSpan): Hold | undefined {
  if (!(lock instanceof LockHandle) || lock.checkEnded() || until - monotonicNow() < minTtlMs) return undefined;
  return lock.hold.context.provider.inspect === undefined ? undefined : lock.hold;
}

/**
 * Writes the mark as a lease. Resolves with false if an earlier run's mark was in the way; that mark is removed, and
 * the caller should retry.
 */
async function writeLeaseMark(
  hold: Hold,
  fencingToken: FencingToken,
  span: RunSpan,
  deadline: number,
): Promise<boolean> {
  const { key, context } = hold;
  const ttl = Math.ceil(span.until - monotonicNow());
  if (ttl < minTtlMs) return true;
  const claim = markClaim(hold, markLabel(span, fencingToken), ttl);
  // A route sent the mark's key to a backend without leases, so skip the mark.
  if (!isLease(claim.claim)) return true;
  if ((await acquire(hold, claim, deadline)) !== undefined) return true;
  const removeEarlier = async (): Promise<boolean> => {
    const existing = await readMark(context.provider, key);
    if (existing?.leaseToken !== undefined && existing.leaseToken >= fencingToken) return true;
    if (existing !== undefined) await context.provider.evict?.(markKeyOf(key), existing.token);
    return false;
  };
  const sentAt = monotonicNow();
  return withDeadline(removeEarlier, deadline, () => noReplyError(key, sentAt), { background: false });
}

/**
 * Acquires the mark and keeps it until the job's hold ends. Resolves with false if the previous run has not released
 * its mark yet.
 */
async function holdMark(hold: Hold, span: RunSpan, deadline: number, onRevoked: () => void): Promise<boolean> {
  if (hold.keepAlive.checkEnded() && !isKeptForTick(hold)) return true;
  const { provider, releases } = hold.context;
  const { backendTimeout } = hold.request;
  // A session has a single timeout for all its locks, so a shorter ttl would only trigger a warning.
  const maxTtlMs = provider.guarantees.alive === "session" ? Number.POSITIVE_INFINITY : connectionMarkTtlMs;
  const ttl = Math.min(hold.keepAlive.ttl, maxTtlMs);
  const claim = markClaim(hold, markLabel(span, undefined), ttl);
  const grant = await acquire(hold, claim, deadline);
  if (grant === undefined) return false;
  const options = { key: markKeyOf(hold.key), ttl, backendTimeout };
  const keepAlive = new KeepAlive(claim.claim, grant, options, {
    lost({ revoked }) {
      if (revoked) onRevoked();
    },
  });
  hold.onEnd(() => {
    keepAlive.giveUp();
    releases.abandon(claim, backendTimeout);
  });
  return true;
}

function markClaim({ key, context, request }: Hold, owner: string, ttl: number): TrackedClaim {
  const options = { key: markKeyOf(key), ttl, backendTimeout: request.backendTimeout };
  const claimRequest = {
    key: options.key,
    id: newClaimId(),
    owner,
    ttl,
    mode: "exclusive",
    limit: 1,
    join: false,
  } as const;
  return new TrackedClaim(context.provider.claim(claimRequest), options, undefined, context.releases.stopWaiting);
}

async function acquire({ context }: Hold, claim: TrackedClaim, deadline: number): Promise<Grant | undefined> {
  try {
    return await claim.tryAcquire(deadline);
  } catch (error) {
    context.releases.abandon(claim, markTimeoutMs);
    throw error;
  }
}

/**
 * Retries `step` with backoff until it resolves with true, fails permanently or times out. Never rejects, because the
 * job has run with or without its mark.
 */
async function retry(step: (deadline: number) => Promise<boolean>): Promise<void> {
  const deadline = monotonicNow() + markTimeoutMs;
  for (let tries = 0; monotonicNow() < deadline; tries++) {
    if (await step(deadline).catch((error: unknown) => !isRetryable(error))) return;
    await delay(backoff(tries, 250), { background: true });
  }
}
