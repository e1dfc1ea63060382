import type { FencingToken } from "../contract/fencing-token.js";
import type { Signal } from "../contract/signal.js";
import { LockBackendError } from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import { PlainSignal } from "../time/plain-signal.js";
import { invoke, withDeadline } from "../time/with-deadline.js";

/** How the steps of a claim differ from the usual ones. */
interface StepOptions {
  /**
   * True if no step waits for the answer to another one. A release that may have overtaken an attempt is then sent again
   * after it. For a backend that refuses a late request by itself. Default: false.
   */
  readonly pipelined?: boolean;
  /**
   * The next step after an attempt that was rejected, also at its deadline. For a backend where such an attempt may leave
   * something that becomes a hold by itself, as a place in a queue does.
   */
  readonly withdraw?: () => Promise<void>;
}

const inForeground = { background: false };

/**
 * Runs the steps of one claim one after the other, and so keeps the rules of `Claim` about time: an attempt settles by its deadline, a
 * late one leaves no hold, and a release overtakes no attempt.
 */
export class ClaimSteps {
  readonly #late: () => Error;
  readonly #options: StepOptions;
  readonly #released = new PlainSignal();
  /** Resolves when all steps so far have settled; `undefined`: they have. */
  #underWay: Promise<unknown> | undefined;
  /** The token of the last hold that was taken in time. */
  #token: FencingToken | undefined;

  /** `backend` names it in errors, such as "the database". A function returns the whole error for an attempt that is late. */
  constructor(backend: string | (() => Error), options: StepOptions = {}) {
    this.#late =
      typeof backend === "string"
        ? () => new LockBackendError(`${backend} did not answer in time`, { retryable: true })
        : backend;
    this.#options = options;
  }

  /** Aborts when `release` is called. */
  get released(): Signal {
    return this.#released.signal;
  }

  /** True while a step is under way. */
  get isBusy(): boolean {
    return this.#underWay !== undefined;
  }

  /**
   * Resolves as `take` does, or with `undefined` if the claim was released. Rejects with `LockBackendError` at `deadline` (monotonic ms).
   * If `take` resolves later with a new token, `undo` ends that hold before the next step begins.
   */
  tryAcquire(
    deadline: number,
    take: () => Promise<FencingToken | undefined>,
    undo?: (token: FencingToken) => Promise<void>,
  ): Promise<FencingToken | undefined> {
    const attempt = () => {
      if (this.#released.aborted) return Promise.resolve(undefined);
      return undo === undefined ? take() : this.#takeInTime(deadline, take, undo);
    };
    const answer = withDeadline(() => this.run(attempt), deadline, this.#late, inForeground, {
      answered: (token) => (this.#released.aborted ? undefined : token),
      failed: () => {},
    });
    const { withdraw } = this.#options;
    // What it fails to remove is left to the release.
    if (withdraw !== undefined) this.run(() => answer.catch(withdraw)).catch(() => {});
    return answer;
  }

  /** Runs `free` after the steps that are under way; if they are pipelined, at once too. No attempt begins from now on. */
  release<Value>(free: () => Promise<Value>): Promise<Value> {
    this.#released.abort("the claim was released");
    if (!this.#options.pipelined) return this.run(free);
    const overtaken = this.#underWay;
    const first = invoke(free);
    return overtaken === undefined ? first : Promise.allSettled([first, overtaken]).then(free);
  }

  /** Runs a step when those before it have settled; if they are pipelined, at once. */
  run<Value>(step: () => Promise<Value>): Promise<Value> {
    const before = this.#underWay;
    const done = this.#options.pipelined ? invoke(step) : Promise.resolve(before).then(step);
    // Its caller hears of a failure; the next step only has to wait.
    const settled = (): void => {
      if (this.#underWay === all) this.#underWay = undefined;
    };
    const all = (before === undefined ? done : Promise.allSettled([before, done])).then(settled, settled);
    this.#underWay = all;
    return done;
  }

  async #takeInTime(
    deadline: number,
    take: () => Promise<FencingToken | undefined>,
    undo: (token: FencingToken) => Promise<void>,
  ): Promise<FencingToken | undefined> {
    const token = await take();
    // A hold that the claim had before stays.
    if (token === undefined || token === this.#token) return token;
    if (monotonicNow() < deadline) return (this.#token = token);
    await undo(token);
    throw this.#late();
  }
}
