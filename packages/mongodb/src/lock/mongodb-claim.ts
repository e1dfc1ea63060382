import type { FencingToken, Signal } from "@dlock/core";
import {
  checkFloor,
  type ClaimRequest,
  ClaimSteps,
  delay,
  hadNoEffect,
  type LeaseClaim,
  limitConflict,
  monotonicNow,
  PlainSignal,
  type Transfer,
  WakeUp,
} from "@dlock/core/adapter";
import { acquire, type Change, downgrade, raise, release, transfer } from "./changes.js";
import { countBlockers, holdOf, tokenOf } from "./lock-document.js";
import type { LockStore } from "./lock-store.js";
import { PollSchedule } from "./poll-schedule.js";
import type { Renewals } from "./renewals.js";

// A waiter's entry is a lease too. The upper bound limits how long crashed waiters, however many, block the queue.
const minWaiterTtlMs = 1_000;
const maxWaiterTtlMs = 5_000;

/** One contender for one key, from its first attempt to its release. */
export class MongoDBClaim implements LeaseClaim {
  readonly #store: LockStore;
  readonly #renewals: Renewals;
  readonly #request: ClaimRequest;
  readonly #waiterTtlMs: number;
  /** Requests may overlap, because the server ignores an attempt that arrives after its deadline. */
  readonly #steps = new ClaimSteps("MongoDB", { pipelined: true });
  readonly #wakeUp = new WakeUp();
  /** The number of attempts that left an entry in the queue, or may have. */
  #attemptsToUndo = 0;
  #blockers = 0;
  #schedule: PollSchedule | undefined;
  #pollSentAt: number | undefined;
  #holder: string | undefined;
  #revoked = false;

  constructor(store: LockStore, renewals: Renewals, request: ClaimRequest) {
    this.#store = store;
    this.#renewals = renewals;
    this.#request = request;
    this.#waiterTtlMs = Math.min(Math.max(request.ttl, minWaiterTtlMs), maxWaiterTtlMs);
  }

  get holder(): string | undefined {
    return this.#holder;
  }

  get revoked(): boolean {
    return this.#revoked;
  }

  get silentSince(): number | undefined {
    return this.#pollSentAt;
  }

  tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    return this.#steps.tryAcquire(deadline, () => this.#attempt(deadline));
  }

  async waitTurn(signal: Signal): Promise<void> {
    const stop = new PlainSignal();
    const wake = (): void => {
      if (!stop.aborted) this.#wakeUp.now();
    };
    // A failed poll wakes the waiter too: its next attempt reports the error.
    this.#pollUntilAdmitted(stop.signal).then(wake, wake);
    await this.#wakeUp.wait(signal);
    stop.abort("the wait is over");
    this.#pollSentAt = undefined;
  }

  async renew(ttl: number): Promise<boolean> {
    const outcome = await this.#renewals.renew(this.#request.key, this.#request.id, ttl);
    if (outcome === "revoked") this.#revoked = true;
    return outcome === "renewed";
  }

  downgrade(): Promise<boolean> {
    return this.#changeHold(downgrade(this.#request.id));
  }

  async raise(floor: FencingToken): Promise<boolean> {
    checkFloor(floor, this.#request.key);
    return this.#changeHold(raise(this.#request.id, floor));
  }

  transfer({ fromTicket, toTicket, owner, ttl }: Transfer, deadline: number): Promise<FencingToken | undefined> {
    const { key, id } = this.#request;
    const sourceId = fromTicket === undefined ? id : `ticket/${fromTicket}`;
    const targetId = toTicket === undefined ? id : `ticket/${toTicket}`;
    return this.#steps.tryAcquire(deadline, async () => {
      if (targetId === id) this.#attemptsToUndo += 1;
      const send = (seenToken?: FencingToken) =>
        this.#store.update(key, transfer(sourceId, targetId, owner, ttl, seenToken), { deadline });
      let state = await send();
      // The write skips a hold that seems newer than itself, as any hold may after the server's clock was set back.
      const skipped = sourceId === targetId ? undefined : holdOf(state, sourceId);
      if (skipped !== undefined && !skipped.revoked) state = await send(tokenOf(skipped));
      const hold = holdOf(state, targetId);
      return hold?.revoked ? undefined : tokenOf(hold);
    });
  }

  release(): Promise<void> {
    return this.#steps.release(async () => {
      if (this.#attemptsToUndo > 0) await this.#store.update(this.#request.key, release(this.#request.id));
    });
  }

  async #attempt(deadline: number): Promise<FencingToken | undefined> {
    const request = this.#request;
    const sentAt = monotonicNow();
    this.#wakeUp.asking();
    // The next attempt renews the waiter's entry.
    this.#wakeUp.in(this.#waiterTtlMs / 3);

    this.#attemptsToUndo += 1;
    const state = await this.#store
      .update(request.key, acquire(request, this.#waiterTtlMs), { deadline, upsert: true })
      .catch((error: unknown) => {
        if (hadNoEffect(error)) this.#attemptsToUndo -= 1;
        throw error;
      });
    const { queue = [], limit = request.limit } = state ?? {};
    if (!queue.some(({ id }) => id === request.id)) this.#attemptsToUndo -= 1;
    if (limit !== request.limit) throw limitConflict(request, limit);

    const token = tokenOf(holdOf(state, request.id));
    if (token !== undefined) return token;
    this.#holder = queue.find((entry) => entry.token !== undefined)?.owner;
    this.#blockers = countBlockers(queue, request);
    this.#schedule ??= new PollSchedule(sentAt, this.#blockers);
    return undefined;
  }

  /** Polls with reads, which do not conflict with the writes of the holder. */
  async #pollUntilAdmitted(signal: Signal): Promise<void> {
    while (this.#schedule !== undefined && this.#blockers > 0) {
      await delay(this.#schedule.delayMs(this.#blockers), { signal, background: false });
      if (signal.aborted) return;
      this.#pollSentAt = monotonicNow();
      const state = await this.#store.read(this.#request.key);
      if (signal.aborted) return;
      this.#pollSentAt = undefined;
      this.#blockers = countBlockers(state?.queue ?? [], this.#request);
    }
  }

  /** Resolves with true if the claim holds the lock. */
  async #changeHold(change: Change): Promise<boolean> {
    const state = await this.#store.update(this.#request.key, change);
    return holdOf(state, this.#request.id) !== undefined;
  }
}
