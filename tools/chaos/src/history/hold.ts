import type { LockMode } from "@dlock/core";
import type { Event } from "./event.js";

/** One attempt to take a lock and its result, put together from a history. All times are those of the events. */
export interface Hold {
  readonly id: string;
  readonly proc: string;
  readonly key: string;
  readonly mode: LockMode;
  readonly limit: number;
  readonly alone: boolean;
  /** True if the hold is renewed for as long as it lasts. */
  readonly renews: boolean;
  readonly invoked: number;
  /** The time at which the wait must end if the lock is not free. The process may notice it late. */
  readonly waitEnds: number;
  /** The time since which it waited. */
  waits: number | undefined;
  /** The time at which `acquire` resolved. */
  resolved: number | undefined;
  /** The time at which `acquire` ended without the lock, or with an unknown outcome. */
  refused: number | undefined;
  token: bigint | undefined;
  /** The first time, after the grant, at which the hold was checked and certain. */
  granted: number | undefined;
  /** The latest time until which the hold was certain, according to any check. */
  certain: number;
  /** The time at which the holder learned of its loss, by its signal or by a check, whichever came first. */
  lossToldAt: number | undefined;
  /** The reason that the holder was given. */
  lossReason: string | undefined;
  releaseStarted: number | undefined;
  released: number | undefined;
  /** The time at which its process was killed. */
  died: number | undefined;
}

/** Returns all attempts in the order in which they began. */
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
  } else if (event.op === "acquire") hold.refused = event.ts;
  if (event.op === "release" && event.phase === "invoke") hold.releaseStarted = event.ts;
  else if (event.op === "release") hold.released = event.ts;
}

/** A hold that was certain at least once. */
export type Held = Hold & { readonly granted: number; readonly token: bigint };

/** Returns the holds that were certain at least once, in the order of their grants. */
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

/** Returns true if the two must not be held at the same time, however large the limit is. */
export function conflict(one: Hold, other: Hold): boolean {
  return one.limit === 1 && (one.mode === "exclusive" || other.mode === "exclusive");
}

/** Groups values by their key. */
export function byKey<Value extends { readonly key: string }>(values: readonly Value[]): readonly (readonly Value[])[] {
  const groups = new Map<string, Value[]>();
  for (const value of values) {
    const group = groups.get(value.key);
    if (group) group.push(value);
    else groups.set(value.key, [value]);
  }
  return [...groups.values()];
}
