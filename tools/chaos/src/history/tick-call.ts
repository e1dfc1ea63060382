import type { Event } from "./event.js";

/** One call of `once`, reconstructed from the history. */
export interface TickCall {
  readonly key: string;
  readonly proc: string;
  readonly tick: number;
  readonly invokedAt: number;
  /** When the job started in this process. */
  ranAt?: number;
  /** When the signal of the job's lock aborted, or else when its process was killed. */
  lostAt: number;
  /** When the call settled, or its process was killed. */
  endedAt: number;
  /** `info` means that the call rejected, warned that the job is blocked, or never settled. */
  outcome: "ok" | "skipped" | "info";
}

export function tickCallsOf(events: readonly Event[]): readonly TickCall[] {
  const calls = new Map<string, TickCall>();
  const exitedAt = new Map(events.filter(({ op }) => op === "end").map(({ proc, ts }) => [proc, ts]));
  const killed = new Set(events.flatMap((event) => (event.op === "end" && event.how === "killed" ? event.proc : [])));
  for (const event of events) {
    if (event.op !== "tick") continue;
    const { key, proc, tick, phase, ts } = event;
    const name = `${proc} ${tick}`;
    const call = calls.get(name);
    if (call === undefined || phase === "invoke") {
      const endedAt = exitedAt.get(proc) ?? Number.POSITIVE_INFINITY;
      const lostAt = killed.has(proc) ? endedAt : Number.POSITIVE_INFINITY;
      calls.set(name, { key, proc, tick, invokedAt: ts, lostAt, endedAt, outcome: "info" });
    } else if (phase === "run") {
      call.ranAt = ts;
    } else if (phase === "lost") {
      call.lostAt = ts;
    } else {
      call.endedAt = ts;
      call.outcome = phase;
    }
  }
  return [...calls.values()];
}
