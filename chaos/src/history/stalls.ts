import { type Event, now } from "./event.js";

/** A span of time in which an event loop was blocked. */
export interface Stall {
  readonly from: number;
  readonly to: number;
}

const every = 3;
const noticed = 7;

/**
 * Calls `tell` after each stall of the event loop. While the event loop is blocked, a process cannot learn anything. Returns a function that
 * ends this.
 */
export function watchStalls(tell: (from: number, to: number) => void): () => void {
  let last = now();
  const timer = setInterval(() => {
    const from = last;
    last = now();
    if (last - from > noticed) tell(from, last);
  }, every);
  timer.unref();
  return () => clearInterval(timer);
}

/** Returns the stalls of each process, by its name. */
export function stallsOf({ events }: { readonly events: readonly Event[] }): ReadonlyMap<string, readonly Stall[]> {
  const stalls = new Map<string, Stall[]>();
  for (const event of events) {
    if (event.op !== "stall") continue;
    const known = stalls.get(event.proc) ?? [];
    stalls.set(event.proc, known);
    known.push({ from: event.from, to: event.ts });
  }
  return stalls;
}

/** Returns the ms between two times that these stalls take. */
export function stalledBetween(stalls: readonly Stall[], from: number, to: number): number {
  return stalls.reduce((sum, stall) => sum + Math.max(0, Math.min(stall.to, to) - Math.max(stall.from, from)), 0);
}
