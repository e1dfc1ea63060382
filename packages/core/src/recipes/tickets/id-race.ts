import type { Signal } from "../../contract/signal.js";
import { PlainSignal } from "../../time/plain-signal.js";
import type { TicketCall } from "./resumption.js";

/** How a call reports its progress to the other calls of its race. */
export interface Entrant {
  /** Another holder has the key. */
  readonly onContended: () => void;
  /** The call has the lock, and is moving it to the id. */
  readonly onGranted: () => void;
}

const racesByLocks = new WeakMap<object, Map<string, IdRace>>();

/**
 * The calls of `acquireById` for one key and id that overlap on one `Locks`. A call holds an ordinary lock before it
 * moves that lock to the id, and the backend refuses the other calls meanwhile, as if a stranger held the key.
 */
export class IdRace {
  #callCount = 0;
  #waitingCount = 0;
  /** The calls that have no reply to their first attempt yet, or are moving the lock to the id. */
  #decidingCount = 0;
  #decided = Promise.withResolvers<void>();
  #won = new PlainSignal();

  static async join<Result>(call: TicketCall, run: (race: IdRace) => Promise<Result>): Promise<Result> {
    const races = racesByLocks.getOrInsertComputed(call.coordinator, () => new Map());
    const name = call.ticketId + call.request.key;
    const race = races.getOrInsertComputed(name, () => new IdRace());
    race.#callCount += 1;
    try {
      return await run(race);
    } finally {
      race.#callCount -= 1;
      if (race.#callCount === 0) races.delete(name);
    }
  }

  /** Aborts when the next call that got the lock has ended. Even if that call failed, the id may hold the lock. */
  get nextWin(): Signal {
    return this.#won.signal;
  }

  /** Set while a call may be about to win. It resolves when all such calls have won, failed or found the key taken. */
  get decision(): Promise<void> | undefined {
    return this.#decidingCount > 0 ? this.#decided.promise : undefined;
  }

  /** True if a call waits for another holder. */
  get hasWaiters(): boolean {
    return this.#waitingCount > 0;
  }

  /** Runs the steps in which a call acquires the lock and moves it to the id. */
  async enter<Result>(run: (entrant: Entrant) => Promise<Result>): Promise<Result> {
    let state: State = "ended";
    const moveTo = (next: State): void => {
      if (state === "granted") this.#recordWin();
      this.#count(next, 1);
      this.#count(state, -1);
      state = next;
    };
    moveTo("asking");
    try {
      return await run({
        onContended: () => {
          if (state === "asking") moveTo("waiting");
        },
        onGranted: () => moveTo("granted"),
      });
    } finally {
      moveTo("ended");
    }
  }

  #recordWin(): void {
    const won = this.#won;
    this.#won = new PlainSignal();
    won.abort(new DOMException("Another call has acquired the lock for the same id.", "AbortError"));
  }

  #count(state: State, change: 1 | -1): void {
    if (state === "waiting") this.#waitingCount += change;
    if (state !== "asking" && state !== "granted") return;
    this.#decidingCount += change;
    if (this.#decidingCount > 0) return;
    this.#decided.resolve();
    this.#decided = Promise.withResolvers();
  }
}

type State = "asking" | "waiting" | "granted" | "ended";
