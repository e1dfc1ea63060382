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

/** The tables of one database, and who looks at them. All claims of a provider share them. */
export interface LeaseAccess {
  readonly leases: LeaseTable;
  readonly holders: HolderTable;
  /** For claims that want a lease alone: they need not look at who shares it. */
  readonly leasePoller: LeasePoller;
  /** For claims that share leases. */
  readonly groupPoller: LeasePoller<Occupancy>;
  /** For claims that want a lease alone and wait in order; `undefined`: they poll. */
  readonly queues: LeaseQueues | undefined;
}

/** ms that a call without a deadline waits for the database before it rejects; core calls again. */
export const callTimeout = 1_000;
const longestPause = 100;
/** ms that an attempt must have left for a further try: a statement that is cut off costs its connection. */
const timeForTry = 250;

/** The wait of one claim until another try may succeed. */
export class TurnWait {
  readonly #access: LeaseAccess;
  readonly #request: ClaimRequest;
  readonly #shares: boolean;
  readonly #steps: ClaimSteps;
  /** The number of times in a row that the lease looked free and could not be taken. */
  #races = 0;
  /** The claim or the holder group that had the lease at the last try, as far as that is known. */
  #holder: string | undefined;
  /** Readers may have been asked to let the claim go first. */
  #announced = false;
  /** `undefined`: the claim does not queue. */
  readonly #queues: LeaseQueues | undefined;
  /** Is made when the claim is refused. */
  #place: Place | undefined;

  constructor(access: LeaseAccess, request: ClaimRequest, shares: boolean, steps: ClaimSteps) {
    this.#access = access;
    this.#request = request;
    this.#shares = shares;
    this.#steps = steps;
    this.#queues = request.join && !shares && access.queues?.isAvailable ? access.queues : undefined;
  }

  /** Monotonic ms since which the database owes an answer; `undefined`: it does not. */
  get silentSince(): number | undefined {
    const { groupPoller, leasePoller } = this.#access;
    const queuePoller = this.#place?.isInQueue ? this.#queues?.poller : undefined;
    return (queuePoller ?? (this.#shares ? groupPoller : leasePoller)).unansweredSince;
  }

  /** How the claim may take the lease now. */
  get turn(): Turn {
    return this.#place?.turn ?? (this.#queues === undefined ? turns.alone : turns.newcomer);
  }

  /** To be called after each try. */
  tried({ token, holder }: Taken): void {
    const { key, id } = this.#request;
    this.#holder = holder;
    if (this.#queues && token === undefined) this.#place ??= new Place(this.#access.leases.stored(key), id);
    // The row that asks readers for precedence takes the place of the one in the queue.
    if (this.#place && (token !== undefined || this.#isBehindReaders)) {
      void this.#queues?.leave(this.#place, token !== undefined);
    }
  }

  /** Resolves with true when a claim that was refused should try again within the same attempt. `deadline`: monotonic ms. */
  async triesAgain(deadline: number): Promise<boolean> {
    const place = this.#place;
    if (place?.turn === turns.newcomer && !this.#holder) {
      // The lease is free, and has a mark. That outlives claims that gave up or died.
      await this.#queues?.peek(place, deadline);
      return place.turn !== turns.newcomer;
    }
    if (place?.turn !== turns.early || deadline - monotonicNow() < timeForTry) return false;
    if (!place.isHoldEnding) await delay(0, { background: false });
    return true;
  }

  /** Resolves when another try may succeed, and when the signal aborts. */
  async wait(signal: Signal): Promise<void> {
    // A transaction may keep the row of a free lease locked.
    if (this.#races > 0) await delay(backoff(this.#races, longestPause), { signal, background: false });
    const held = await (this.#isBehindReaders ? this.#waitForReaders(signal) : this.#poll(signal));
    this.#races = held ? 0 : this.#races + 1;
  }

  /** Takes back that the claim waits. */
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

  /** Readers would come and go for ever: those who come from now on wait. Resolves early, so that the claim says so again. */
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
