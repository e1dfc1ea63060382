import type { Event } from "../../src/history/event.js";
import { type RunConditions, type ObservedRun, observedRun } from "../../src/history/observed-run.js";

type Said = Event extends infer One ? (One extends Event ? Omit<One, "proc" | "ts"> : never) : never;

export type Line = readonly [ts: number, proc: string, said: Said];

/** Builds a history from events, each with its time in milliseconds and its process. */
export function story(...lines: readonly Line[]): readonly Event[] {
  return lines.map(([ts, proc, said]) => ({ ts, proc, ...said }) as Event);
}

const key = "k";

interface Stay {
  readonly hold: string;
  readonly token: number;
  readonly from: number;
  /** The time until which the holder considers the hold certain. */
  readonly until: number;
  /** When the holder starts to release the lock, if it does. */
  readonly releaseStarted?: number;
  readonly lossToldAt?: number;
  readonly mode?: "exclusive" | "shared";
  readonly limit?: number;
  readonly renews?: boolean;
}

/** Returns the events of one hold, from its attempt to its end. The first letter of its name is its process. */
export function stay({
  hold,
  token,
  from,
  until,
  releaseStarted,
  lossToldAt,
  mode = "exclusive",
  limit = 1,
  renews = true,
}: Stay): readonly Event[] {
  const proc = hold.slice(0, 1);
  return [
    ...story(
      [
        from - 2,
        proc,
        { op: "acquire", phase: "invoke", hold, key, mode, limit, waitTimeout: 10_000, alone: true, renews },
      ],
      [from - 1, proc, { op: "acquire", phase: "ok", hold, key, token: String(token) }],
      [from, proc, { op: "claim", hold, key, until }],
    ),
    ...(lossToldAt === undefined ? [] : story([lossToldAt, proc, { op: "lost", by: "signal", hold, key }])),
    ...(releaseStarted === undefined
      ? []
      : story([releaseStarted, proc, { op: "release", phase: "invoke", hold, key }])),
  ];
}

export function fault(name: string, begun: number, healed: number, id = 1): readonly Event[] {
  const said = (phase: "invoke" | "ok" | "healed") => ({ op: "fault", phase, id, fault: name }) as const;
  return story([begun, "nemesis", said("invoke")], [begun, "nemesis", said("ok")], [healed, "nemesis", said("healed")]);
}

export function runOf(events: readonly Event[], terms: Partial<RunConditions> = {}): ObservedRun {
  const guarantees = { order: "fifo", fencing: "unless-data-and-clock-lost", alive: "lease" } as const;
  const inOrder = events.toSorted((one, other) => one.ts - other.ts);
  return observedRun(inOrder, {
    guarantees,
    ttl: 400,
    recovery: 1_000,
    deadWaiter: 0,
    forgetting: [],
    losingTokens: [],
    movingClock: [],
    cutting: [],
    cuttingLast: [],
    keepingSessions: [],
    sparingHolds: [],
    ...terms,
  });
}
