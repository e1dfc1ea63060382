import { internalOptions } from "../../api/internal-options.js";
import type { Lock } from "../../api/lock.js";
import type { HolderStatus } from "../../contract/lock-status.js";
import { awaitConfirmation } from "../../engine/claims/background-releases.js";
import { isRetryable } from "../../errors/classify.js";
import { holdersOf, scopeOf } from "../../locks/scope.js";
import { delay, settledWithin } from "../../time/delay.js";
import { type Context, fleetKeyOf } from "./context.js";
import { Roster } from "./roster.js";

/** Leaves room for the id in a label of 1,024 bytes, even if each code unit takes three. */
const maxOwnerLength = 300;

/**
 * Keeps this process in the fleet, and finds the other members. Each member holds a read lock on the fleet's key, so a
 * process that crashes leaves the fleet when its lock expires.
 */
export class Membership {
  /** The owner label of this member's read lock, which is its identity in the fleet. */
  readonly self: string;
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
    const owner = context.settings.owner ?? scopeOf(context.locks)?.defaults.owner ?? "";
    // Processes can have the same owner. Exclusion does not depend on the id, so it need not be unpredictable.
    const id = Math.random().toString(36).slice(2);
    this.self = `${owner.slice(0, maxOwnerLength).toWellFormed()} ${id}`;
  }

  /**
   * Reports the members after each `retry` while this process is one of them, and joins again after a loss. Resolves
   * when the call has stopped and this process has left. Rejects with an error that is not retryable.
   */
  async follow(onPoll: (fleet: ReadonlySet<string>) => void): Promise<void> {
    for (let isRejoining = false; !this.#context.stop.aborted; isRejoining = true) {
      const lock = await this.#join();
      if (lock === undefined) return;
      try {
        // After an outage, the others may need a whole poll to notice that they have to join again too.
        if (isRejoining) await this.#pause();
        await this.#pollWhileMember(lock, onPoll);
      } finally {
        await awaitConfirmation(lock.release());
      }
    }
  }

  /** Resolves with `undefined` if the call stops first. */
  async #join(): Promise<Lock | undefined> {
    const { locks, name, settings, stop } = this.#context;
    const options = {
      mode: "shared",
      owner: this.self,
      ttl: settings.lease,
      signal: stop,
      // The defaults of `createLocks` must not end the membership.
      waitTimeout: Number.POSITIVE_INFINITY,
      maxHold: Number.POSITIVE_INFINITY,
      [internalOptions]: { givenTtl: settings.givenTtl, isLongLived: true, mayOutlastTransaction: true },
    } as const;
    while (!stop.aborted) {
      const lock = await this.#attempt(locks.acquire(fleetKeyOf(name), options));
      if (lock !== undefined) return lock;
      await this.#pause();
    }
    return undefined;
  }

  async #pollWhileMember(lock: Lock, onPoll: (fleet: ReadonlySet<string>) => void): Promise<void> {
    const { settings, stop } = this.#context;
    const roster = new Roster(settings);
    for (;;) {
      // The pause comes first, so that processes that start together see each other before they divide the keys.
      await this.#pause();
      if (stop.aborted || lock.signal.aborted) return;
      const holders = await this.#readHolders();
      if (holders === undefined) continue;
      if (!holders.some(({ owner }) => owner === this.self)) return;
      onPoll(roster.update(holders));
    }
  }

  /** Resolves with `undefined` if the backend fails, and as soon as the call stops. */
  async #readHolders(): Promise<readonly HolderStatus[] | undefined> {
    const { locks, name, stop } = this.#context;
    const reply = this.#attempt(holdersOf(locks, fleetKeyOf(name)));
    await settledWithin(Number.POSITIVE_INFINITY, [reply], { signal: stop });
    return stop.aborted ? undefined : reply;
  }

  /** Resolves with `undefined` in place of an error that a later attempt may not get, or that the stop has caused. */
  async #attempt<Result>(request: Promise<Result>): Promise<Result | undefined> {
    try {
      return await request;
    } catch (error) {
      if (this.#context.stop.aborted || isRetryable(error)) return undefined;
      throw error;
    }
  }

  /** Without the jitter, the checks that follow each poll could always meet the next term of a task that keeps failing. */
  #pause(): Promise<void> {
    const { settings, stop } = this.#context;
    return delay(settings.retry * (1 + Math.random() / 10), { background: false, signal: stop });
  }
}
