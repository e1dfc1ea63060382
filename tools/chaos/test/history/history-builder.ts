import type { Event } from "../../src/history/event.js";
import { type RunConditions, type ObservedRun, observedRun } from "../../src/history/observed-run.js";

type EventBody = Event extends infer One ? (One extends Event ? Omit<One, "proc" | "ts"> : never) : never;

export type Line = readonly [ts: number, proc: string, said: EventBody];

/** Builds a history from events, each with its time in milliseconds and its process. */
export function history(...lines: readonly Line[]): readonly Event[] {
  return lines.map(([ts, proc, body]) => ({ ts, proc, ...body }) as Event);
}

const key = "k";

interface HoldSpec {
  readonly hold: string;
  readonly token: number;
  readonly from: number;
  /** The time until which the holder considers the hold certain. */
  readonly until: number;
  /** When the holder starts to release the lock, if it does. */
  readonly releaseStartedAt?: number;
  readonly lossNoticedAt?: number;
  readonly mode?: "exclusive" | "shared";
  readonly limit?: number;
  readonly renews?: boolean;
}

/** Returns the events of one hold, from its attempt to its end. The first letter of its name is its process. */
export function holdEvents({
  hold,
  token,
  from,
  until,
  releaseStartedAt,
  lossNoticedAt,
  mode = "exclusive",
  limit = 1,
  renews = true,
}: HoldSpec): readonly Event[] {
  const proc = hold.slice(0, 1);
  return [
    ...history(
      [
        from - 2,
        proc,
        { op: "acquire", phase: "invoke", hold, key, mode, limit, waitTimeout: 10_000, alone: true, renews },
      ],
      [from - 1, proc, { op: "acquire", phase: "ok", hold, key, token: String(token) }],
      [from, proc, { op: "claim", hold, key, until }],
    ),
    ...(lossNoticedAt === undefined ? [] : history([lossNoticedAt, proc, { op: "lost", by: "signal", hold, key }])),
    ...(releaseStartedAt === undefined
      ? []
      : history([releaseStartedAt, proc, { op: "release", phase: "invoke", hold, key }])),
  ];
}

export function fault(name: string, begun: number, healed: number, id = 1): readonly Event[] {
  const body = (phase: "invoke" | "ok" | "healed") => ({ op: "fault", phase, id, fault: name }) as const;
  return history(
    [begun, "nemesis", body("invoke")],
    [begun, "nemesis", body("ok")],
    [healed, "nemesis", body("healed")],
  );
}

export function runOf(events: readonly Event[], conditions: Partial<RunConditions> = {}): ObservedRun {
  const guarantees = { order: "fifo", fencing: "unless-data-and-clock-lost", alive: "lease" } as const;
  const inOrder = events.toSorted((one, other) => one.ts - other.ts);
  return observedRun(inOrder, {
    guarantees,
    ttl: 400,
    maxRecoveryMs: 1_000,
    deadWaiterDelayMs: 0,
    forgettingFaults: [],
    tokenLosingFaults: [],
    clockMovingFaults: [],
    disconnectingFaults: [],
    disconnectingOnHealFaults: [],
    sessionPausingFaults: [],
    holdKeepingFaults: [],
    ...conditions,
  });
}
