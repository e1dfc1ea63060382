import type { LockMode } from "@dlock/core";
import type { Event } from "./event.js";
import { type ForcedRelease, forcedReleasesOf } from "./forced-release.js";

/** The number of consecutive hand-offs in the setups that use them. */
export const maxHandoffs = 5;
/** The ttl of the long holds. With it, a lock survives a renewal that gets no reply. */
export const longHoldTtlMs = 5_000;

export function isLongHeldKey(key: string): boolean {
  return /-long\d+$/.test(key);
}

/** One attempt to acquire a lock and its result, reconstructed from the history. All times are event timestamps. */
export interface Hold {
  readonly id: string;
  readonly proc: string;
  readonly key: string;
  readonly mode: LockMode;
  readonly limit: number;
  /** True if the attempt has its own queue entry. */
  readonly hasOwnQueueEntry: boolean;
  /** True if the hold is renewed automatically. */
  readonly renews: boolean;
  readonly invokedAt: number;
  /** When the wait times out. The process may notice the timeout late. */
  readonly waitDeadline: number;
  waitingSince: number | undefined;
  /** When `acquire` resolved. */
  resolvedAt: number | undefined;
  /** When `acquire` rejected, either without the lock or with an unknown outcome. */
  failedAt: number | undefined;
  token: bigint | undefined;
  /** When the holder first checked the lock and found it certain. */
  grantedAt: number | undefined;
  /** The latest time until which any check found the hold certain. */
  certainUntil: number;
  /** The checks that found the hold certain, in their order. */
  readonly checks: { readonly ts: number; readonly until: number }[];
  /** When the holder first noticed its loss, through the signal or through a check. */
  lossNoticedAt: number | undefined;
  /** The message of the signal's abort reason. */
  lossReason: string | undefined;
  releaseStartedAt: number | undefined;
  releasedAt: number | undefined;
  releaseOutcome?: "ok" | "info" | "lost";
  /** True if the signal had aborted when the release returned, because of its reply or because the lease had run out. */
  isAbortedAfterRelease?: boolean;
  /** When the process was killed. */
  killedAt: number | undefined;
  downgradedAt?: number;
  /** The longest ttl that the holder passed to `extend`. */
  extendedTtl?: number;
  /** True if a call of `forceRelease` may have revoked the hold. */
  wasForced?: true;
  /** When `forceRelease` may have evicted the hold. Its caller was warned, so the hold has no guarantee from then on. */
  evictedAt?: number;
}

/** Returns all attempts, in the order in which they started. */
export function holdsOf(events: readonly Event[]): readonly Hold[] {
  const holds = new Map<string, Hold>();
  const killedAt = new Map<string, number>();
  for (const event of events) {
    if (event.op === "end" && event.how === "killed") killedAt.set(event.proc, event.ts);
    if (!("hold" in event)) continue;
    const hold = holds.get(event.hold);
    if (hold) applyEvent(hold, event);
    else if (event.op === "acquire" && event.phase === "invoke") holds.set(event.hold, newHold(event));
  }
  for (const hold of holds.values()) hold.killedAt = killedAt.get(hold.proc);
  for (const call of forcedReleasesOf(events)) {
    for (const hold of targetsOf(call, [...holds.values()])) applyForce(hold, call);
  }
  return [...holds.values()];
}

/** Returns the holds that the call may have ended. Their token can differ from the one that `inspect` showed. */
function targetsOf(call: ForcedRelease, holds: readonly Hold[]): readonly Hold[] {
  const ofKey = holds.filter(({ key }) => key === call.key);
  const ofOwner = ofKey.filter(({ proc, hasOwnQueueEntry }) => proc === call.owner && !hasOwnQueueEntry);
  const named = ofKey.filter(({ token, id }) => token === call.token || id === call.owner);
  // A process keeps handing off its claim until it notices the loss.
  const handedOff = ofOwner.filter(
    ({ token }) => token !== undefined && Math.abs(Number(token - call.token)) <= maxHandoffs,
  );
  if (named.length > 0) return [...named, ...handedOff];
  // On a quorum, on ZooKeeper and in a migration, only the owner may match. The token can still be near an earlier one.
  const concurrent = ofOwner.filter(
    ({ invokedAt, releasedAt = Number.POSITIVE_INFINITY }) => invokedAt < call.endedAt && releasedAt > call.invokedAt,
  );
  return [...handedOff, ...concurrent];
}

function applyForce(hold: Hold, call: ForcedRelease): void {
  const { isCertain, graceEnd } = call;
  hold.wasForced = true;
  if (!isCertain && call.endedAt >= graceEnd) hold.evictedAt = Math.min(hold.evictedAt ?? graceEnd, graceEnd);
}

function newHold(event: Extract<Event, { op: "acquire"; phase: "invoke" }>): Hold {
  const { hold: id, proc, key, mode, limit, alone, renews, ts: invokedAt } = event;
  const waitDeadline = invokedAt + event.waitTimeout;
  const open = {
    waitingSince: undefined,
    resolvedAt: undefined,
    failedAt: undefined,
    token: undefined,
    grantedAt: undefined,
  };
  const end = {
    lossNoticedAt: undefined,
    lossReason: undefined,
    releaseStartedAt: undefined,
    releasedAt: undefined,
    killedAt: undefined,
  };
  return {
    id,
    proc,
    key,
    mode,
    limit,
    hasOwnQueueEntry: alone,
    renews,
    invokedAt,
    waitDeadline,
    certainUntil: Number.NEGATIVE_INFINITY,
    checks: [],
    ...open,
    ...end,
  };
}

function applyEvent(hold: Hold, event: Event): void {
  if (event.op === "wait") hold.waitingSince ??= event.ts;
  if (event.op === "claim") {
    hold.grantedAt ??= event.ts;
    hold.checks.push(event);
    hold.certainUntil = Math.max(hold.certainUntil, event.until);
  }
  if (event.op === "downgrade") hold.downgradedAt = event.ts;
  if (event.op === "extend") {
    hold.extendedTtl = Math.max(hold.extendedTtl ?? 0, event.ttl);
    // A shorter ttl takes back what the earlier checks promised.
    hold.certainUntil = Math.min(hold.certainUntil, event.ts);
  }
  if (event.op === "lost") {
    hold.lossNoticedAt ??= event.ts;
    hold.lossReason ??= event.why;
  }
  if (event.op === "acquire" && event.phase === "ok") {
    hold.resolvedAt = event.ts;
    if (event.token !== undefined) hold.token = BigInt(event.token);
  } else if (event.op === "acquire") {
    hold.failedAt = event.ts;
  }
  if (event.op !== "release") return;
  if (event.phase === "invoke") {
    hold.releaseStartedAt = event.ts;
  } else {
    hold.releasedAt = event.ts;
    hold.releaseOutcome = event.phase;
    hold.isAbortedAfterRelease = event.isAborted ?? false;
  }
}

/** A hold that at least one check found certain. */
export type Held = Hold & { readonly grantedAt: number };

/** Returns the holds that at least one check found certain, in the order of their grants. */
export function heldOf(holds: readonly Hold[]): readonly Held[] {
  const held = holds.filter(
    (hold): hold is Held =>
      hold.grantedAt !== undefined && hold.grantedAt < (hold.evictedAt ?? Number.POSITIVE_INFINITY),
  );
  return held.toSorted((a, b) => a.grantedAt - b.grantedAt);
}

/** Returns the time until which the process considered itself the holder. */
export function claimedUntil(hold: Hold): number {
  return Math.min(endedAt(hold), hold.certainUntil);
}

/** Returns when the holder noticed its loss, started to release the lock, or was killed or evicted. */
export function endedAt({ lossNoticedAt, releaseStartedAt, killedAt, evictedAt }: Hold): number {
  return Math.min(...[lossNoticedAt, releaseStartedAt, killedAt, evictedAt].filter((at) => at !== undefined));
}

/** Returns true if the two holds exclude each other. This is never the case for the permits of a semaphore. */
export function conflict(a: Hold, b: Hold): boolean {
  return a.limit === 1 && (isExclusiveAt(a, b.grantedAt) || isExclusiveAt(b, a.grantedAt));
}

/** Returns how many of these permits may be held together. Their grants can reach the holders in any order. */
export function largestLimit(holds: readonly Hold[]): number {
  return Math.max(...holds.map(({ limit }) => limit));
}

function isExclusiveAt({ mode, downgradedAt = Number.POSITIVE_INFINITY }: Hold, at = 0): boolean {
  return mode === "exclusive" && at < downgradedAt;
}

export function byKey<Value extends { readonly key: string }>(values: readonly Value[]): readonly (readonly Value[])[] {
  const groups = new Map<string, Value[]>();
  for (const value of values) {
    const group = groups.get(value.key);
    if (group) group.push(value);
    else groups.set(value.key, [value]);
  }
  return [...groups.values()];
}
