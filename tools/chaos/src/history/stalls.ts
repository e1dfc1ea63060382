import { type Event, now } from "./event.js";

/** A span of time in which an event loop was blocked. */
export interface Stall {
  readonly from: number;
  readonly to: number;
}

/** ms between two looks. With the short time all along, the looks would take a third of the processor time of a worker. */
const every = { urgent: 3, otherwise: 25 };
/** ms of the shortest stall that counts. */
const noticed = 7;

/**
 * Calls `tell` after each stall of the event loop. While the event loop is blocked, a process cannot learn anything. Unless `isUrgent`, a
 * stall may go unnoticed or seem shorter than it was, so it excuses less.
 */
export class StallWatch {
  readonly #tell: (from: number, to: number) => void;
  readonly #isUrgent: () => boolean;
  #timer: NodeJS.Timeout | undefined;
  /** The time from which on a stall counts. */
  #from = now();

  constructor(tell: (from: number, to: number) => void, isUrgent: () => boolean) {
    this.#tell = tell;
    this.#isUrgent = isUrgent;
    this.look();
  }

  /** Looks now. Call it when `isUrgent` may have become true at once. */
  look(): void {
    const at = now();
    if (at - this.#from > noticed) this.#tell(this.#from, at);
    const pause = this.#isUrgent() ? every.urgent : every.otherwise;
    this.#from = at + pause - every.urgent;
    this.stop();
    this.#timer = setTimeout(() => this.look(), pause).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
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
