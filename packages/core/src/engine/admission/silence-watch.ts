import { monotonicNow } from "../../time/clock.js";
import { DeadlineTimer } from "../../time/deadline-timer.js";
import { afterPendingReplies } from "../../time/with-deadline.js";
import type { BacklogEntry } from "./backlog.js";

interface Watched {
  readonly entries: Set<BacklogEntry>;
  readonly timer: DeadlineTimer;
}

/**
 * Reports each entry whose `backendTimeout` passes without any reply from the backend. Entries with the same timeout become
 * overdue in their order of arrival, so they share one timer.
 */
export class SilenceWatch {
  readonly #byTimeout = new Map<number, Watched>();
  readonly #silentSince: (since: number) => number;
  readonly #onOverdue: (entry: BacklogEntry) => void;

  /** `onOverdue` must remove the entry. */
  constructor(silentSince: (since: number) => number, onOverdue: (entry: BacklogEntry) => void) {
    this.#silentSince = silentSince;
    this.#onOverdue = onOverdue;
  }

  add(entry: BacklogEntry): void {
    const watched = this.#byTimeout.get(entry.request.backendTimeout) ?? this.#start(entry);
    watched.entries.add(entry);
  }

  remove(entry: BacklogEntry): void {
    const watched = this.#byTimeout.get(entry.request.backendTimeout);
    watched?.entries.delete(entry);
    if (watched?.entries.size !== 0) return;
    watched.timer.clear();
    this.#byTimeout.delete(entry.request.backendTimeout);
  }

  #start({ since, request: { backendTimeout } }: BacklogEntry): Watched {
    const entries = new Set<BacklogEntry>();
    let dueAt = since + backendTimeout;
    const check = (): void => {
      for (const entry of entries) {
        dueAt = this.#silentSince(entry.since) + backendTimeout;
        if (monotonicNow() < dueAt) return timer.set(dueAt);
        this.#onOverdue(entry);
      }
    };
    const timer = new DeadlineTimer(() => afterPendingReplies(dueAt, check), { background: false });
    timer.set(dueAt);
    const watched = { entries, timer };
    this.#byTimeout.set(backendTimeout, watched);
    return watched;
  }
}
