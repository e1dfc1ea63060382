import type { Claim } from "../contract/claim.js";
import { asLockError, LockBackendError, type LockLostError } from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import { DeadlineTimer } from "../time/deadline-timer.js";
import { defaultBackendTimeout } from "../time/default-timeout.js";
import { onAbort } from "../time/on-abort.js";
import { withDeadline } from "../time/with-deadline.js";
import { type HoldStart, HoldValidity } from "./hold-validity.js";
import { Renewal } from "./renewal.js";
import { renewalTime } from "./renewal-time.js";
import type { LeaseTerms } from "./requested-lease.js";

/** The request for a hold, as far as `KeepAlive` needs it. */
export interface KeepAliveTerms extends LeaseTerms {
  /** ms that one call to the backend may take; default 10 000. */
  readonly backendTimeout?: number | undefined;
}

/** Hears what becomes of a hold. */
export interface KeepAliveListener {
  /** `took`: ms from the request to the answer. */
  renewed?(took: number): void;
  /** One renewal failed. `remaining`: ms for which the hold is still certain. */
  renewFailed?(error: unknown, remaining: number): void;
  /** Called once, after `signal` aborted. */
  lost?(reason: LockLostError): void;
}

const idle = Promise.resolve();
const none: readonly Promise<unknown>[] = [];

/** Renews one hold until it is given up or lost, and knows at every instant whether it is certain. */
export class KeepAlive extends HoldValidity {
  /** The calls that may still take effect. Each resolves when its answer came. Nobody may be waiting for it any more. */
  unanswered: readonly Promise<unknown>[] = none;
  readonly #listener: KeepAliveListener;
  readonly #backendTimeout: number;
  /** Made for the first renewal, or for a hold without any: most holds are over before that. */
  #expiry: DeadlineTimer | undefined;
  readonly #nextRenewal = new DeadlineTimer(() => this.#renewInBackground(), { background: true });
  /** Resolves when the next call may be sent. */
  #turn = idle;
  #stopListening: (() => void) | undefined;

  constructor(claim: Claim, start: HoldStart, terms: KeepAliveTerms, listener: KeepAliveListener = {}) {
    super(claim, start, terms);
    this.#listener = listener;
    this.#backendTimeout = terms.backendTimeout ?? defaultBackendTimeout;
    this.#setTimers(start.asked.at, this.ttl);
    const { lost } = claim;
    if (lost) this.#stopListening = onAbort(lost, () => this.loseAtBackend(lost.reason));
  }

  /**
   * Restarts the lease at `ttl` ms, which later renewals keep; default: the ttl as before. Rejects with `LockLostError`
   * when the hold is gone, and with `LockBackendError` when nobody knows.
   */
  async extend(ttl?: number): Promise<void> {
    this.throwIfLost();
    await this.#forCaller((limit) => this.#renew(this.#begin(ttl ?? this.requested.ttl), limit, false));
  }

  /** Runs a step on the claim between two renewals. Rejects with `LockLostError` when the hold is gone then. */
  change(step: () => Promise<void>): Promise<void> {
    const silent = () => this.#silenceError("a change");
    return this.#forCaller((limit) => withDeadline(() => this.#track(step()), limit, silent, { background: false }));
  }

  protected override stopTimers(): void {
    this.#expiry?.clear();
    this.#nextRenewal.clear();
    this.#stopListening?.();
  }

  protected override reportLoss(reason: LockLostError): void {
    this.#listener.lost?.(reason);
  }

  /** `span`: ms that the lease lasts from `from` on. */
  #setTimers(from: number, span: number): void {
    const next = renewalTime(from, span);
    const keep = this.requested.autoRenew || !this.leased;
    const renews = this.claim.renew !== undefined && keep && next < this.requested.renewUntil;
    if (renews) this.#nextRenewal.set(next);
    // The renewal sets it before it asks: most holds are over before that.
    if (renews && next < this.deadline) this.#expiry?.clear();
    else this.#watchExpiry();
  }

  #watchExpiry(): void {
    this.#expiry ??= new DeadlineTimer(() => this.#checkExpiry(), { background: true });
    this.#expiry.set(this.deadline);
  }

  /** The deadline came, or has moved since the timer was set. */
  #checkExpiry(): void {
    if (this.loss() === undefined) this.#watchExpiry();
  }

  #renewInBackground(): void {
    if (this.loss() !== undefined) return;
    this.#watchExpiry();
    void this.#inTurn(async (limit) => {
      if (this.ended) return;
      const renewal = this.#begin(this.requested.ttl);
      await this.#renew(renewal, limit, true).catch((error: unknown) => this.#retry(renewal, error));
    });
  }

  #retry({ overdue }: Renewal, error: unknown): void {
    if (this.ended) return;
    this.failure = error;
    const now = monotonicNow();
    this.#listener.renewFailed?.(error, this.deadline - now);
    // The listener may have given it up.
    if (now >= this.requested.renewUntil || this.ended) return;
    // The answer may still come. But when it does, the next one has to be on its way.
    const waitedEnough = overdue && this.#backendTimeout >= this.ttl / 3;
    this.#nextRenewal.set(waitedEnough ? now : now + Math.min(1_000, this.ttl / 10));
  }

  /** Makes a call for somebody who needs the hold before and after it. */
  async #forCaller(call: (limit: number) => Promise<void>): Promise<void> {
    try {
      await this.#inTurn((limit) => {
        this.throwIfLost();
        return call(limit);
      });
      this.throwIfLost();
    } catch (error) {
      throw this.loss() ?? asLockError(error, this.key);
    }
  }

  /** Makes one call at a time, as long as each is answered by its `limit` (monotonic ms). */
  #inTurn(call: (limit: number) => Promise<void>): Promise<void> {
    // There has to be time for further requests before the hold ends.
    const patience = () => Math.min(this.#backendTimeout, Math.max(this.ttl / 3, 5));
    const done = this.#turn.then(() => call(Math.min(this.deadline, monotonicNow() + patience())));
    // The caller hears of an error; the next call only has to wait.
    this.#turn = done.catch(() => {});
    return done;
  }

  #begin(ttl: number): Renewal {
    const renewal = new Renewal(this.lease, ttl, this.claim.ttl);
    if (!renewal.shortens) return renewal;
    // The shorter lease may be in force from now on, and its next renewal cannot wait as long as this answer may take.
    this.requested.setTtl(ttl, renewal.askedAt);
    this.#setTimers(renewal.askedAt, renewal.provenTtl);
    this.#turn = idle;
    return renewal;
  }

  /** Waits for the answer until `limit` (monotonic ms). A later answer counts all the same. */
  #renew(renewal: Renewal, limit: number, background: boolean): Promise<void> {
    const send = async (): Promise<void> => {
      if (!(await this.#track(renewal.send(this.claim)))) this.loseAtBackend();
      // A late answer proves nothing for a hold that has ended by now.
      else if (!this.ended) this.#confirm(renewal, background);
    };
    const silent = (): Error => {
      renewal.overdue = true;
      return this.#silenceError("a renewal");
    };
    return withDeadline(send, limit, silent, { background });
  }

  #confirm(renewal: Renewal, background: boolean): void {
    const { ttl, askedAt } = renewal;
    this.failure = undefined;
    const isNewest = renewal.confirm();
    // An answer may come after that to a later `extend`.
    const sets = background ? isNewest && this.requested.autoRenew : askedAt >= this.requested.ttlSince;
    if (!background && sets) this.requested.setTtl(ttl, askedAt);
    // A heartbeat keeps a session alive; only `extend` moves the end of a hold that is not to be renewed.
    if (sets) this.requested.restart(askedAt);
    // After an overdue one, the next renewal is planned already.
    if (renewal.overdue) this.#watchExpiry();
    else this.#setTimers(askedAt, renewal.provenTtl);
    this.#listener.renewed?.(monotonicNow() - askedAt);
  }

  /** Returns the same promise. */
  #track<Value>(call: Promise<Value>): Promise<Value> {
    const forget = (): void => void (this.unanswered = this.unanswered.filter((other) => other !== settled));
    const settled: Promise<unknown> = call.then(forget, forget);
    this.unanswered = [...this.unanswered, settled];
    return call;
  }

  #silenceError(asked: string): LockBackendError {
    const message = `the backend did not answer ${asked} of "${this.key}" in time`;
    return new LockBackendError(message, { key: this.key, retryable: true });
  }
}
