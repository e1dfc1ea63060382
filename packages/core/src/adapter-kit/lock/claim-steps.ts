import type { FencingToken } from "../../contract/fencing-token.js";
import type { Signal } from "../../contract/signal.js";
import { LockBackendError } from "../../errors/errors.js";
import { monotonicNow } from "../../time/clock.js";
import { PlainSignal } from "../../time/plain-signal.js";
import { invoke, withDeadline } from "../../time/with-deadline.js";
import { RenewalOrder, type RenewalSender } from "./renewal-order.js";

/** Options for backends that need more than sequential steps. */
export interface StepOptions {
  /**
   * If true, a step does not wait for the reply to the previous step. A release that may have overtaken an attempt is
   * sent again after that attempt. Use this only if the backend itself rejects requests that arrive after their
   * deadline. Default: false.
   */
  readonly pipelined?: boolean;
  /**
   * A cleanup step that runs after an attempt fails or times out. Use it if a failed attempt can leave something behind
   * that later turns into a hold, such as a queue entry.
   */
  readonly withdraw?: () => Promise<void>;
}

const inForeground = { background: false };

/**
 * Runs the operations of one claim in sequence, and so implements the timing rules of `Claim` for an adapter: an
 * attempt settles by its deadline, a late attempt leaves no hold behind, a release never overtakes an attempt, and a
 * late renewal does not undo a later one.
 */
export class ClaimSteps {
  readonly #createTimeoutError: () => Error;
  readonly #options: StepOptions;
  readonly #released = new PlainSignal();
  /** Resolves when all steps so far have settled. `undefined` if no step is pending. */
  #pending: Promise<unknown> | undefined;
  /** The token of the last hold that was acquired before its deadline. */
  #token: FencingToken | undefined;
  /** The token of a late grant whose undo has not been confirmed. */
  #tokenToUndo: FencingToken | undefined;
  /** When the latest attempt began. It is a whole number, which V8 stores without an allocation. */
  #attemptedAt = 0;
  #grantedAt: number | undefined;
  /** Created at the first renewal, because most locks are released before then. */
  #renewals: RenewalOrder | undefined;

  /** `backend` is the name to use in timeout errors, such as "the database", or a function that creates the error. */
  constructor(backend: string | (() => Error), options: StepOptions = {}) {
    this.#createTimeoutError =
      typeof backend === "string"
        ? () => new LockBackendError(`${backend} did not answer in time`, { retryable: true })
        : backend;
    this.#options = options;
  }

  /** Aborts when `release` is called. */
  get released(): Signal {
    return this.#released.signal;
  }

  /** True while a step is pending. */
  get isBusy(): boolean {
    return this.#pending !== undefined;
  }

  /**
   * Runs `take` as the next step and resolves with its result, or with `undefined` if the claim has been released.
   * Rejects with `LockBackendError` at `deadline`, a time on the monotonic clock. If `take` returns a new token after
   * the deadline, `undo` ends that hold before the next step starts. The request of `undo` may arrive late too, so it
   * must end only the hold with that token.
   */
  tryAcquire(
    deadline: number,
    take: () => Promise<FencingToken | undefined>,
    undo?: (token: FencingToken) => Promise<void>,
  ): Promise<FencingToken | undefined> {
    this.#attemptedAt = Math.floor(monotonicNow());
    const attempt = () => {
      if (this.#released.aborted) return Promise.resolve(undefined);
      return undo === undefined ? take() : this.#takeInTime(deadline, take, undo);
    };
    const reply = withDeadline(() => this.run(attempt), deadline, this.#createTimeoutError, inForeground, {
      answered: (token) => {
        if (token !== undefined) this.#grantedAt = Math.ceil(monotonicNow());
        return this.#released.aborted ? undefined : token;
      },
      failed: () => {},
    });
    const { withdraw } = this.#options;
    // If the cleanup fails, the release removes whatever is left.
    if (withdraw !== undefined) this.run(() => reply.catch(withdraw)).catch(() => {});
    return reply;
  }

  /**
   * Implements `LeaseClaim.renew`. The server must reject a late renewal by the guards that `sender` receives. A
   * renewal does not wait for other renewals or steps, with one exception: it waits while an unanswered renewal with a
   * shorter ttl can still take effect, which would cut its lease short.
   */
  renew(ttl: number, sender: RenewalSender): Promise<boolean> {
    this.#renewals ??= new RenewalOrder(this.#attemptedAt, this.#grantedAt ?? monotonicNow(), sender.firstTtl);
    return this.#renewals.renew(ttl, sender);
  }

  /**
   * Runs `free` after the pending steps, and prevents further attempts. In pipelined mode, `free` also runs
   * immediately.
   */
  release<Value>(free: () => Promise<Value>): Promise<Value> {
    this.#released.abort("the claim was released");
    if (!this.#options.pipelined) return this.run(free);
    const earlierSteps = this.#pending;
    const first = invoke(free);
    return earlierSteps === undefined ? first : Promise.allSettled([first, earlierSteps]).then(free);
  }

  /** Runs a step after the previous steps have settled, or immediately in pipelined mode. */
  run<Value>(step: () => Promise<Value>): Promise<Value> {
    const earlierSteps = this.#pending;
    const done = this.#options.pipelined ? invoke(step) : Promise.resolve(earlierSteps).then(step);
    // The caller handles a failure through the returned promise. The next step only needs to wait.
    const onSettled = (): void => {
      if (this.#pending === allSteps) this.#pending = undefined;
    };
    const allSteps = (earlierSteps === undefined ? done : Promise.allSettled([earlierSteps, done])).then(
      onSettled,
      onSettled,
    );
    this.#pending = allSteps;
    return done;
  }

  async #takeInTime(
    deadline: number,
    take: () => Promise<FencingToken | undefined>,
    undo: (token: FencingToken) => Promise<void>,
  ): Promise<FencingToken | undefined> {
    // If the undo of an earlier, late grant is unconfirmed, repeat it first. Otherwise this attempt would find that
    // grant and return it, and the delayed undo could still end the hold.
    if (this.#tokenToUndo !== undefined) await this.#undoGrant(this.#tokenToUndo, undo);
    const token = await take();
    // Never undo a hold that the claim already had before this attempt.
    if (token === undefined || token === this.#token) return token;
    if (monotonicNow() < deadline) {
      this.#token = token;
      return token;
    }
    await this.#undoGrant(token, undo);
    throw this.#createTimeoutError();
  }

  async #undoGrant(token: FencingToken, undo: (token: FencingToken) => Promise<void>): Promise<void> {
    this.#tokenToUndo = token;
    await undo(token);
    this.#tokenToUndo = undefined;
  }
}
