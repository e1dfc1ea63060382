import type { Event } from "./event.js";

/** One call of `forceRelease`, reconstructed from the history. */
export interface ForcedRelease {
  readonly key: string;
  /** The token and the owner, as `inspect` showed them. */
  readonly token: bigint;
  readonly owner: string;
  readonly invokedAt: number;
  /** From this time on, the call may evict the holder. */
  readonly graceEnd: number;
  /** When the call settled, or its process was killed. */
  endedAt: number;
  isCertain: boolean;
  hasMatched: boolean;
}

export function forcedReleasesOf(events: readonly Event[]): readonly ForcedRelease[] {
  const calls: ForcedRelease[] = [];
  // A process makes one call at a time.
  const pending = new Map<string, ForcedRelease>();
  for (const event of events) {
    if (event.op === "force" && event.phase === "invoke") {
      const { key, owner, graceEnd, ts: invokedAt } = event;
      const outcome = { endedAt: Number.POSITIVE_INFINITY, isCertain: false, hasMatched: false };
      const call = { key, token: BigInt(event.token), owner, invokedAt, graceEnd, ...outcome };
      calls.push(call);
      pending.set(event.proc, call);
    } else if (event.op === "force" || event.op === "end") {
      const call = pending.get(event.proc);
      if (call === undefined) continue;
      pending.delete(event.proc);
      call.endedAt = event.ts;
      call.isCertain = event.op === "force" && event.phase === "certain";
      call.hasMatched = event.op === "force" && event.hasMatched === true;
    }
  }
  return calls;
}
