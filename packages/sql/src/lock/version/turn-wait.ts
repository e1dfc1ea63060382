import type { Signal } from "@dlock/core";
import { backoff, type ClaimRequest, type ClaimSteps, monotonicNow, delay, withAnySignal } from "@dlock/core/adapter";
import { precedence } from "../../families/contract/statements/holders.js";
import { type Turn, turns } from "../../families/contract/statements/leases.js";
import { timeUntilAdmission } from "../leases/admission.js";
import { isReaderGroup } from "../leases/holder-group.js";
import type { HolderTable } from "../leases/holder-table.js";
import type { LeasePoller } from "../leases/lease-poller.js";
import type { LeaseTable } from "../leases/lease-table.js";
import type { Taken } from "../leases/leases.js";
import type { Occupancy } from "../leases/occupancy.js";
import type { LeaseQueues } from "../queue/lease-queues.js";
import { Place } from "../queue/place.js";

/** The tables and pollers that all claims of a provider share. */
export interface LeaseAccess {
  readonly leases: LeaseTable;
  readonly holders: HolderTable;
  /** For exclusive claims, which only need to read the lease and not its holders. */
  readonly leasePoller: LeasePoller;
  /** For readers and semaphore claims. */
  readonly groupPoller: LeasePoller<Occupancy>;
  /** For exclusive claims that wait in FIFO order. If it is undefined, they use `leasePoller`. */
  readonly queues: LeaseQueues | undefined;
}

/** The timeout for a call that has no deadline of its own. Core retries after it. */
export const callTimeout = 1_000;
const longestPause = 100;
/**
 * An attempt sends another try only if this much time is left, because a statement that times out destroys its
 * connection.
 */
const timeForTry = 250;

/** Decides how one claim waits between its attempts: in the queue, by polling, or behind readers. */
export class TurnWait {
  readonly #access: LeaseAccess;
  readonly #request: ClaimRequest;
  readonly #shares: boolean;
  readonly #steps: ClaimSteps;
  /** How many times in a row the lease appeared to be free but could not be acquired. */
  #races = 0;
  /** The claim or holder group that held the lease at the last try, if known. */
  #holder: string | undefined;
  /** Whether the claim may have a row that makes new readers wait for it. */
  #announced = false;
  /** Undefined if the claim does not use the queue. */
  readonly #queues: LeaseQueues | undefined;
  /** Created when the first try fails. */
  #place: Place | undefined;

  constructor(access: LeaseAccess, request: ClaimRequest, shares: boolean, steps: ClaimSteps) {
    this.#access = access;
    this.#request = request;
    this.#shares = shares;
    this.#steps = steps;
    this.#queues = request.join && !shares && access.queues?.isAvailable ? access.queues : undefined;
  }

  /** When the poll that is still waiting for a reply was sent, or `undefined` if there is none. */
  get silentSince(): number | undefined {
    const { groupPoller, leasePoller } = this.#access;
    const queuePoller = this.#place?.isInQueue ? this.#queues?.poller : undefined;
    return (queuePoller ?? (this.#shares ? groupPoller : leasePoller)).unansweredSince;
  }

  /** The priority with which the claim may acquire the lease now. */
  get turn(): Turn {
    return this.#place?.turn ?? (this.#queues === undefined ? turns.alone : turns.newcomer);
  }

  /** Must be called with the result of each try. */
  tried({ token, holder }: Taken): void {
    const { key, id } = this.#request;
    this.#holder = holder;
    if (this.#queues && token === undefined) this.#place ??= new Place(this.#access.leases.stored(key), id);
    // Behind readers, the claim writes a waiting-writer row, which replaces its queue entry.
    if (this.#place && (token !== undefined || this.#isBehindReaders)) {
      void this.#queues?.leave(this.#place, token !== undefined);
    }
  }

  /** Decides whether a claim whose try failed should try again within the same attempt. */
  async triesAgain(deadline: number): Promise<boolean> {
    const place = this.#place;
    if (place?.turn === turns.newcomer && !this.#holder) {
      // The lease is free but marked as having a queue. The mark outlives waiters that left or died, so check the
      // queue.
      await this.#queues?.peek(place, deadline);
      return place.turn !== turns.newcomer;
    }
    if (place?.turn !== turns.early || deadline - monotonicNow() < timeForTry) return false;
    if (!place.isHoldEnding) await delay(0, { background: false });
    return true;
  }

  /** Resolves when another try may succeed, or when the signal aborts. */
  async wait(signal: Signal): Promise<void> {
    // Back off, because a transaction may keep the row of a free lease locked, and the claim would spin.
    if (this.#races > 0) await delay(backoff(this.#races, longestPause), { signal, background: false });
    const held = await (this.#isBehindReaders ? this.#waitForReaders(signal) : this.#poll(signal));
    this.#races = held ? 0 : this.#races + 1;
  }

  /** Removes the claim's queue entry and its waiting-writer row. */
  async withdraw(deadline: number): Promise<void> {
    if (this.#place) await this.#queues?.leave(this.#place);
    if (this.#announced) await this.#access.holders.rows.leave([this.#request], { deadline });
    this.#announced = false;
  }

  get #isBehindReaders(): boolean {
    return this.#request.join && isReaderGroup(this.#holder ?? "");
  }

  #poll(signal: Signal): Promise<boolean> {
    if (this.#queues && this.#place?.isInQueue) return this.#queues.wait(this.#place, signal);
    const { leases, holders, leasePoller, groupPoller } = this.#access;
    const key = leases.stored(this.#request.key);
    if (!this.#shares) return leasePoller.wait(key, signal);
    return groupPoller.wait(key, signal, (seen) => timeUntilAdmission(this.#request, seen, holders.rows.perMs));
  }

  /**
   * Makes new readers wait, because overlapping readers could otherwise starve this writer forever. It resolves before
   * that precedence expires, so that the claim can renew it.
   */
  async #waitForReaders(signal: Signal): Promise<boolean> {
    this.#announced = true;
    const limits = { deadline: monotonicNow() + callTimeout, signal: this.#steps.released };
    await this.#steps.run(() => this.#access.holders.rows.wait(this.#request, precedence, limits));
    if (signal.aborted) return true;
    const early = new AbortController();
    void delay(precedence / 2, { signal: early.signal, background: true }).then(() => early.abort());
    return withAnySignal([signal, early.signal], (over) => this.#poll(over)).finally(() => early.abort());
  }
}
