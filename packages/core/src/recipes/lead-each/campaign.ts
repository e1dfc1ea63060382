import { isLockError, isRetryable } from "../../errors/classify.js";
import { monotonicNow } from "../../time/clock.js";
import { delay, settledWithin } from "../../time/delay.js";
import { onAbort } from "../../time/on-abort.js";
import { leader } from "../leader/leader.js";
import { isStillLeading, type LockTerm } from "../leader/term.js";
import { type Context, electionOf } from "./context.js";

/** The home of a key campaigns until it is stopped. A stand-in leads only a key without a leader, for one term. */
export type Role = "home" | "stand-in";

/** This process's `leader` for one key. */
export class Campaign {
  readonly #context: Context;
  readonly #key: string;
  readonly #stop = new AbortController();
  /** Ends the waits of a stand-in, when it is stopped or becomes the home. */
  readonly #standInEnded = new AbortController();
  #role: Role;
  #leadingSince: number | undefined;
  /** When the task last failed in a term that was too short to reset the backoff of `leader`. */
  #failedAt = Number.NEGATIVE_INFINITY;

  constructor(context: Context, key: string, role: Role) {
    this.#context = context;
    this.#key = key;
    this.#role = role;
  }

  get role(): Role {
    return this.#role;
  }

  /** When the running task began, or `undefined` if none runs. */
  get leadingSince(): number | undefined {
    return this.#leadingSince;
  }

  /** A task that keeps failing does so within this time, because its term and its pause each take a `ttl` at most. */
  get isFailing(): boolean {
    return monotonicNow() - this.#failedAt < 2 * this.#context.settings.lease;
  }

  /** Resolves when the campaign and its task have ended. Rejects if it cannot campaign. */
  async run(): Promise<void> {
    const { locks, name, leaderOptions } = this.#context;
    const { signal } = this.#stop;
    try {
      if (this.#role === "stand-in") await this.#awaitVacancy();
      if (signal.aborted) return;
      await leader(locks, electionOf(name, this.#key), { ...leaderOptions, signal }, (term) => this.#lead(term));
    } catch (error) {
      // A stand-in whose check has failed repeats it at its next turn.
      if (!isRetryable(error) && !isLockError(error, "LOCK_CLOSED")) throw error;
    } finally {
      this.#standInEnded.abort("ended");
    }
  }

  stop(reason?: unknown): void {
    this.#stop.abort(reason);
    this.#standInEnded.abort("stopped");
  }

  /** Turns a stand-in into the home, without a restart of its task. */
  becomeHome(): void {
    this.#role = "home";
    this.#standInEnded.abort("promoted");
  }

  /** Stops a stand-in whose key has a leader. Otherwise it allows the stand-in one `ttl` to be elected. */
  async #awaitVacancy(): Promise<void> {
    const { locks, name, settings } = this.#context;
    const { signal } = this.#standInEnded;
    // Look instead of trying the lock, because a refusal would count as contention in the metrics.
    const holder = leader(locks, electionOf(name, this.#key)).current();
    const hasReply = await settledWithin(Number.POSITIVE_INFINITY, [holder], { signal });
    if (!hasReply || (await holder) !== undefined) return this.#stopStandIn();
    // After a single failure or a loss, the home is back after `retry`. Taking its key then would erode the even spread.
    await delay(2 * settings.retry, { background: false, signal });
    // If the home is back, the stand-in waits behind it, and so gets the key if that task soon fails again.
    void delay(settings.lease, { background: true, signal }).then(() => {
      if (this.#leadingSince === undefined) this.#stopStandIn();
    });
  }

  async #lead(term: LockTerm): Promise<void> {
    const { task, settings } = this.#context;
    onAbort(term.signal, () => this.#stopStandIn());
    const startedAt = monotonicNow();
    this.#leadingSince = startedAt;
    try {
      await task(term, this.#key);
    } finally {
      const now = monotonicNow();
      if (isStillLeading(term) && now - startedAt < settings.lease) this.#failedAt = now;
      this.#leadingSince = undefined;
    }
  }

  #stopStandIn(): void {
    if (this.#role === "stand-in") this.stop();
  }
}
