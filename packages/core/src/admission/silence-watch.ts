import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { afterPendingReplies } from "../time/with-deadline.js";
import type { Turn } from "./backlog.js";

interface Watched {
  readonly turns: Set<Turn>;
  readonly timer: DeadlineTimer;
}

/**
 * Reports each turn whose `backendTimeout` passes without any reply from the backend. Turns with the same timeout become
 * overdue in their order of arrival, so they share one timer.
 */
export class SilenceWatch {
  readonly #byTimeout = new Map<number, Watched>();
  readonly #silentSince: (since: number) => number;
  readonly #onOverdue: (turn: Turn) => void;

  /** `onOverdue` must remove the turn. */
  constructor(silentSince: (since: number) => number, onOverdue: (turn: Turn) => void) {
    this.#silentSince = silentSince;
    this.#onOverdue = onOverdue;
  }

  add(turn: Turn): void {
    const watched = this.#byTimeout.get(turn.request.backendTimeout) ?? this.#start(turn);
    watched.turns.add(turn);
  }

  remove(turn: Turn): void {
    const watched = this.#byTimeout.get(turn.request.backendTimeout);
    watched?.turns.delete(turn);
    if (watched?.turns.size !== 0) return;
    watched.timer.clear();
    this.#byTimeout.delete(turn.request.backendTimeout);
  }

  #start({ since, request: { backendTimeout } }: Turn): Watched {
    const turns = new Set<Turn>();
    let dueAt = since + backendTimeout;
    const check = (): void => {
      for (const turn of turns) {
        dueAt = this.#silentSince(turn.since) + backendTimeout;
        if (monotonicNow() < dueAt) return timer.set(dueAt);
        this.#onOverdue(turn);
      }
    };
    const timer = new DeadlineTimer(() => afterPendingReplies(dueAt, check), { background: false });
    timer.set(dueAt);
    const watched = { turns, timer };
    this.#byTimeout.set(backendTimeout, watched);
    return watched;
  }
}
