import type { LockMode } from "@dlock/core";
import type { Event } from "./event.js";

/** One attempt to acquire a lock and its result, reconstructed from the history. All times are event timestamps. */
export interface Hold {
  readonly id: string;
  readonly proc: string;
  readonly key: string;
  readonly mode: LockMode;
  readonly limit: number;
  /** True if the attempt has its own queue entry. */
  readonly alone: boolean;
  /** True if the hold is renewed automatically. */
  readonly renews: boolean;
  readonly invoked: number;
  /** When the wait times out. The process may notice the timeout late. */
  readonly waitEnds: number;
  waits: number | undefined;
  /** When `acquire` resolved. */
  resolved: number | undefined;
  /** When `acquire` rejected, either without the lock or with an unknown outcome. */
  refused: number | undefined;
  token: bigint | undefined;
  /** When the holder first checked the lock and found it certain. */
  granted: number | undefined;
  /** The latest time until which any check found the hold certain. */
  certain: number;
  /** When the holder first noticed its loss, through the signal or through a check. */
  lossToldAt: number | undefined;
  /** The message of the signal's abort reason. */
  lossReason: string | undefined;
  releaseStarted: number | undefined;
  released: number | undefined;
  /** When the process was killed. */
  died: number | undefined;
}

/** Returns all attempts, in the order in which they started. */
export function holdsOf(events: readonly Event[]): readonly Hold[] {
  const holds = new Map<string, Hold>();
  const died = new Map<string, number>();
  for (const event of events) {
    if (event.op === "end" && event.how === "killed") died.set(event.proc, event.ts);
    if (!("hold" in event)) continue;
    const hold = holds.get(event.hold);
    if (hold) applyEvent(hold, event);
    else if (event.op === "acquire" && event.phase === "invoke") holds.set(event.hold, newHold(event));
  }
  for (const hold of holds.values()) hold.died = died.get(hold.proc);
  return [...holds.values()];
}

function newHold(event: Extract<Event, { op: "acquire"; phase: "invoke" }>): Hold {
  const { hold: id, proc, key, mode, limit, alone, renews, ts: invoked } = event;
  const waitEnds = invoked + event.waitTimeout;
  const open = { waits: undefined, resolved: undefined, refused: undefined, token: undefined, granted: undefined };
  const end = {
    lossToldAt: undefined,
    lossReason: undefined,
    releaseStarted: undefined,
    released: undefined,
    died: undefined,
  };
  return {
    id,
    proc,
    key,
    mode,
    limit,
    alone,
    renews,
    invoked,
    waitEnds,
    certain: Number.NEGATIVE_INFINITY,
    ...open,
    ...end,
  };
}

function applyEvent(hold: Hold, event: Event): void {
  if (event.op === "wait") hold.waits ??= event.ts;
  if (event.op === "claim") {
    hold.granted ??= event.ts;
    hold.certain = Math.max(hold.certain, event.until);
  }
  if (event.op === "lost") {
    hold.lossToldAt ??= event.ts;
    hold.lossReason ??= event.why;
  }
  if (event.op === "acquire" && event.phase === "ok") {
    hold.resolved = event.ts;
    hold.token = BigInt(event.token);
  } else if (event.op === "acquire") {
    hold.refused = event.ts;
  }
  if (event.op === "release" && event.phase === "invoke") hold.releaseStarted = event.ts;
  else if (event.op === "release") hold.released = event.ts;
}

/** A hold that at least one check found certain. */
export type Held = Hold & { readonly granted: number; readonly token: bigint };

/** Returns the holds that at least one check found certain, in the order of their grants. */
export function heldOf(holds: readonly Hold[]): readonly Held[] {
  const held = holds.filter((hold): hold is Held => hold.granted !== undefined && hold.token !== undefined);
  return held.toSorted((one, other) => one.granted - other.granted);
}

/** Returns the time until which the process considered itself the holder. */
export function claimedUntil(hold: Hold): number {
  return Math.min(
    ...[hold.releaseStarted, hold.lossToldAt, hold.died, hold.certain].filter((end) => end !== undefined),
  );
}

/** Returns true if the two holds exclude each other. This is never the case for the permits of a semaphore. */
export function conflict(one: Hold, other: Hold): boolean {
  return one.limit === 1 && (one.mode === "exclusive" || other.mode === "exclusive");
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
