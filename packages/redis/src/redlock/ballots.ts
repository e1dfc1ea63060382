import { monotonicNow, newId, settledWithin } from "@dlock/core/adapter";
import { Ballot } from "./ballot.js";
import { crossSlotMessage } from "./cross-slot.js";
import type { Emitting } from "./emitter.js";
import { ExecutionError, ResourceLockedError } from "./errors.js";
import { extendArguments, type Script, type Scripts } from "./scripts.js";
import { nextRetryDelayMs, type Settings, validityMsOf } from "./settings.js";
import type { Client, ExecutionStats } from "./stats.js";
import { runFromSource, voteOf } from "./vote.js";

/** The result of a successful majority vote. */
interface Agreement {
  /** The random string that identifies this lock on the servers. */
  readonly value: string;
  /** The votes of each attempt. */
  readonly attempts: readonly Promise<ExecutionStats>[];
  /** The monotonic time until which the lock is guaranteed. */
  readonly validUntil: number;
}

const noMajority = "The operation was unable to achieve a quorum during its retry window.";
/** Keeps a server that is down from delaying `quit` for as long as its client retries. */
const maxDrainMs = 2_000;

/**
 * Runs the voting and retry loops of a `Redlock`. Its methods reject with `ExecutionError` when the retries are
 * exhausted.
 */
export class Ballots {
  readonly #clients: ReadonlySet<Client>;
  readonly #scripts: Scripts;
  readonly #events: Pick<Emitting, "emit">;
  /** Keyed by the lock's value. */
  readonly #lossListeners = new Map<string, (error: ExecutionError) => void>();
  /** Rollbacks and releases that some server has not answered yet. */
  readonly #cleanups = new Set<Promise<unknown>>();

  /** Each negative vote is emitted on `events` as an error. */
  constructor(clients: ReadonlySet<Client>, scripts: Scripts, events: Pick<Emitting, "emit">) {
    this.#clients = clients;
    this.#scripts = scripts;
    this.#events = events;
  }

  /** Each attempt uses a new value, so that a delayed rollback cannot release the lock of a later attempt. */
  async acquire(resources: readonly string[], duration: number, settings: Settings): Promise<Agreement> {
    const attempts: Promise<ExecutionStats>[] = [];
    for (;;) {
      const value = newId().replaceAll("-", "");
      const validUntil = validUntilOf(duration, settings);
      const ballot = this.#vote(this.#scripts.acquireScript, resources, [value, duration]);
      attempts.push(ballot.stats);
      if ((await ballot.passed) && monotonicNow() < validUntil) return { value, attempts, validUntil };
      this.#track(ballot.rollBack((client) => voteOf(client, this.#scripts.releaseScript, resources, [value])));
      if (ballot.isCrossSlot(resources)) throw new ExecutionError(crossSlotMessage(resources), attempts);
      if (isExhausted(attempts, settings)) this.#releaseNow(ballot, resources, value);
      await delayOrFail(attempts, settings);
    }
  }

  async extend(
    resources: readonly string[],
    value: string,
    duration: number,
    isShortening: boolean,
    settings: Settings,
  ): Promise<Agreement> {
    let validUntil = 0;
    const attempts = await this.#voteWithRetries(settings, (earlier) => {
      validUntil = validUntilOf(duration, settings);
      const ballot = this.#vote(this.#scripts.extendScript, resources, extendArguments(value, duration, isShortening));
      const allAttempts = [...earlier, ballot.stats];
      void ballot.locked.then(() => this.#lossListeners.get(value)?.(new ExecutionError(noMajority, allAttempts)));
      return ballot;
    });
    return { value, attempts, validUntil };
  }

  /**
   * Calls `listener` when a majority refuses to extend the lock with this value. The call may come after `extend` has
   * rejected, if errors from other servers arrived first. Returns a function that removes the listener.
   */
  onLoss(value: string, listener: (error: ExecutionError) => void): () => void {
    this.#lossListeners.set(value, listener);
    return () => this.#lossListeners.delete(value);
  }

  release(resources: readonly string[], value: string, settings: Settings): Promise<Agreement["attempts"]> {
    return this.#voteWithRetries(settings, () => {
      const ballot = this.#vote(this.#scripts.releaseScript, resources, [value]);
      this.#track(ballot.stats);
      return ballot;
    });
  }

  /** Waits briefly for the servers that are still removing keys. Never rejects. */
  async drain(): Promise<void> {
    await settledWithin(maxDrainMs, [...this.#cleanups]);
  }

  #track(cleanup: Promise<unknown>): void {
    this.#cleanups.add(cleanup);
    void cleanup.finally(() => this.#cleanups.delete(cleanup));
  }

  /**
   * Pipelines a release behind a failed attempt, because the application may close its clients as soon as `acquire`
   * rejects. The rollback is still needed: an attempt that is sent again after NOSCRIPT runs after this release.
   */
  #releaseNow(ballot: Ballot, resources: readonly string[], value: string): void {
    for (const client of this.#clients) {
      if (ballot.hasVotedAgainst(client)) continue;
      runFromSource(client, this.#scripts.releaseScript, resources, [value]).catch(() => {});
    }
  }

  /** Retries until a majority agrees, but stops early once a majority reports that the lock is no longer ours. */
  async #voteWithRetries(
    settings: Settings,
    vote: (earlier: Agreement["attempts"]) => Ballot,
  ): Promise<Agreement["attempts"]> {
    const attempts: Promise<ExecutionStats>[] = [];
    for (;;) {
      const ballot = vote(attempts);
      attempts.push(ballot.stats);
      if (await ballot.passed) return attempts;
      if (!ballot.isLocked) await delayOrFail(attempts, settings);
      // The deciding reply may have arrived during the delay.
      if (ballot.isLocked) throw new ExecutionError(noMajority, attempts);
    }
  }

  #vote(script: Script, resources: readonly string[], args: readonly (string | number)[]): Ballot {
    return new Ballot([...this.#clients], async (client) => {
      const result = await voteOf(client, script, resources, args);
      if (result.vote === "against") {
        this.#events.emit("error", result.error);
        if (!(result.error instanceof ResourceLockedError)) this.#events.emit("clientError", result.error);
      }
      return result;
    });
  }
}

/** Returns the monotonic time until which a lock that is requested now is guaranteed. */
function validUntilOf(duration: number, settings: Settings): number {
  return monotonicNow() + validityMsOf(duration, settings);
}

function isExhausted(attempts: readonly Promise<ExecutionStats>[], { retryCount }: Settings): boolean {
  return retryCount !== -1 && attempts.length > retryCount;
}

/** Waits before the next attempt, or throws `ExecutionError` if the retries are exhausted. */
async function delayOrFail(attempts: readonly Promise<ExecutionStats>[], settings: Settings): Promise<void> {
  if (isExhausted(attempts, settings)) throw new ExecutionError(noMajority, attempts);
  await new Promise((resolve) => setTimeout(resolve, nextRetryDelayMs(settings)));
}
