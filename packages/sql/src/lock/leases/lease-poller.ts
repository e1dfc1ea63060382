import { type Signal } from "@dlock/core";
import { monotonicNow, delay, onAbort } from "@dlock/core/adapter";
import { HintBudget } from "./hint-budget.js";

/** The delay between polls of a lease that stays held. It grows exponentially from `minMs` to `maxMs`. */
export interface PollInterval {
  readonly shortest: number;
  readonly longest: number;
}

/** Reads the current state of several keys. A key that is missing from the result is free. */
export type Look<Seen = number> = (keys: readonly string[], deadline: number) => Promise<ReadonlyMap<string, Seen>>;

interface Wait<Seen> {
  readonly key: string;
  /** Computes from the polled state how many milliseconds the wait is expected to last. */
  timeLeft(seen: Seen): number;
  /**
   * Called once for each notification. Returns the delay until the next poll, or `undefined` to end the wait without
   * one.
   */
  hintDelay(): number | undefined;
  due: number;
  pause: number;
  /** Whether any poll found the lease held. */
  held: boolean;
  end(error?: unknown): void;
}

/** All waits for one key. */
interface KeyWaits<Seen> {
  readonly waits: Set<Wait<Seen>>;
  readonly budget: HintBudget;
  /** Whether a notification has requested a poll that has not started yet. */
  hinted: boolean;
}

const mostKeys = 512;
/** Polls that are due within this time of each other are combined. */
const together = 5;
const lookTimeout = 1_000;

/**
 * Polls the leases that this process is waiting for. One query covers all waits that are due, and only one query runs
 * at a time. Each wait backs off with jitter, but is polled no later than when its lease expires.
 */
export class LeasePoller<Seen = number> {
  readonly #look: Look<Seen>;
  readonly #waits = new Set<Wait<Seen>>();
  readonly #byKey = new Map<string, KeyWaits<Seen>>();
  #pollInterval: PollInterval;
  #sleep = new AbortController();
  #running = false;
  #unansweredSince: number | undefined;

  constructor(look: Look<Seen>, pollInterval: PollInterval) {
    this.#look = look;
    this.#pollInterval = pollInterval;
  }

  /** When the poll in flight was sent, or `undefined` if there is none. */
  get unansweredSince(): number | undefined {
    return this.#unansweredSince;
  }

  /**
   * Resolves when `timeLeft` returns zero or less for the key's state, or when the signal aborts. The result tells
   * whether any poll found the lease held. Rejects if a poll fails.
   */
  wait(
    key: string,
    signal: Signal,
    timeLeft: (seen: Seen) => number = Number,
    hintDelay: () => number | undefined = () => 0,
  ): Promise<boolean> {
    return new Promise((resolve, reject) => {
      let stop = () => {};
      const wait: Wait<Seen> = {
        key,
        timeLeft,
        hintDelay,
        due: monotonicNow(),
        pause: this.#pollInterval.shortest,
        held: false,
        end: (error) => {
          this.#remove(wait);
          stop();
          // Cancel the timer after the last wait, or it would keep the process alive.
          if (this.#waits.size === 0) this.#sleep.abort();
          if (error === undefined) resolve(wait.held);
          else reject(error);
        },
      };
      if (signal.aborted) return resolve(false);
      stop = onAbort(signal, () => wait.end());
      this.#add(wait);
      this.#sleep.abort();
      void this.#run();
    });
  }

  /**
   * Handles a notification that a key's lease was released. Any database user can send one, so keys without local
   * waiters are ignored and the resulting polls are rate-limited for each key. Without a key, it polls all waits
   * immediately.
   */
  wake(key?: string): void {
    if (key === undefined) {
      for (const wait of this.#waits) wait.due = 0;
      this.#sleep.abort();
      return;
    }
    const isSooner = this.#takeHint(this.#byKey.get(key));
    if (isSooner) this.#sleep.abort();
  }

  /** Changes the interval and polls all waits immediately. */
  set pollInterval(pollInterval: PollInterval) {
    this.#pollInterval = pollInterval;
    for (const wait of this.#waits) wait.pause = pollInterval.shortest;
    this.wake();
  }

  /** Reschedules the key's waits after a notification. Returns true if any of them is now due sooner. */
  #takeHint(waits: KeyWaits<Seen> | undefined): boolean {
    if (waits === undefined || waits.hinted) return false;
    const [now, soonest] = [monotonicNow(), waits.budget.delay];
    let isSooner = false;
    for (const wait of waits.waits) {
      const later = wait.hintDelay();
      if (later === undefined) {
        wait.end();
        continue;
      }
      // A delayed poll is expected to find the lease held, so it does not count against the rate limit.
      waits.hinted ||= later === 0;
      const due = now + Math.max(later, soonest);
      isSooner ||= due < wait.due;
      wait.due = Math.min(wait.due, due);
    }
    return isSooner;
  }

  #add(wait: Wait<Seen>): void {
    this.#waits.add(wait);
    const others = this.#byKey.get(wait.key) ?? { waits: new Set(), budget: new HintBudget(), hinted: false };
    this.#byKey.set(wait.key, others);
    others.waits.add(wait);
  }

  #remove(wait: Wait<Seen>): void {
    this.#waits.delete(wait);
    const waits = this.#byKey.get(wait.key)?.waits;
    if (waits === undefined) return;
    const wasWaiting = waits.delete(wait);
    if (wasWaiting && waits.size === 0) this.#byKey.delete(wait.key);
  }

  async #run(): Promise<void> {
    if (this.#running) return;
    this.#running = true;
    while (this.#waits.size > 0) {
      this.#sleep = new AbortController();
      const left = Math.min(...[...this.#waits].map(({ due }) => due)) - monotonicNow();
      if (left > 0) await delay(left, { signal: this.#sleep.signal, background: false });
      else await this.#ask();
    }
    this.#running = false;
  }

  async #ask(): Promise<void> {
    const soon = monotonicNow() + together;
    const keys = new Set<string>();
    const due: Wait<Seen>[] = [];
    for (const wait of this.#waits) {
      if (wait.due <= soon && keys.size < mostKeys) {
        keys.add(wait.key);
        due.push(wait);
      }
    }
    // Reset the schedule first, so that a notification that arrives during this poll triggers another one.
    for (const wait of due) wait.due = Number.POSITIVE_INFINITY;
    const hinted = [...keys].filter((key) => this.#byKey.get(key)?.hinted);
    for (const key of hinted) this.#clearHint(key);
    this.#unansweredSince = monotonicNow();
    try {
      const leases = await this.#look([...keys], monotonicNow() + lookTimeout);
      for (const wait of due) this.#tell(wait, leases.get(wait.key));
      // If a key still has waiters, its notification was a false alarm.
      for (const key of hinted) this.#byKey.get(key)?.budget.spend();
    } catch (error) {
      for (const wait of due) wait.end(error);
    } finally {
      this.#unansweredSince = undefined;
    }
  }

  #clearHint(key: string): void {
    const waits = this.#byKey.get(key);
    if (waits) waits.hinted = false;
  }

  #tell(wait: Wait<Seen>, seen: Seen | undefined): void {
    const left = seen === undefined ? 0 : wait.timeLeft(seen);
    if (left <= 0) return wait.end();
    wait.held = true;
    const next = monotonicNow() + Math.min(left, wait.pause * (0.5 + Math.random() / 2));
    wait.due = Math.min(wait.due, next);
    wait.pause = Math.min(wait.pause * 1.5, this.#pollInterval.longest);
  }
}
