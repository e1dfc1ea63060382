import type { Lock } from "../api/lock.js";
import type { Locks } from "../api/locks.js";
import { awaitConfirmation } from "../claims/await-confirmation.js";
import { checkDuration, checkFields, checkTtl } from "../contract/check.js";
import type { FencingToken } from "../contract/fencing-token.js";
import type { HolderStatus } from "../contract/lock-status.js";
import type { Signal } from "../contract/signal.js";
import { checkKey, checkText } from "../contract/text.js";
import { isRetryable, LockConfigError, LockLostError } from "../errors/errors.js";
import { monotonicNow } from "../time/clock.js";
import { delay } from "../time/delay.js";
import { onAbort } from "../time/on-abort.js";

/** The options of `leader`. All times are ms. As in Kubernetes, `lease` > `renewDeadline` > 1.2 × `retry`. */
export interface LeaderOptions {
  /** ms for which a dead leader keeps the others out; default 15 000. */
  readonly lease?: number | undefined;
  /**
   * ms for which a leader that cannot renew goes on leading; default 10 000. A quorum or a migration with a ZooKeeper among
   * its members renews by itself: there the leader goes on while the lock is certain.
   */
  readonly renewDeadline?: number | undefined;
  /** ms between two renewals of a leader, and between two looks of an observer; default 2 000. */
  readonly retry?: number | undefined;
  /** A label for people and observers; default `host:pid`. */
  readonly owner?: string | undefined;
}

/** One period in which this process leads. */
export interface Term {
  /**
   * A token that is larger in every term, of every process. A resource that checks it can refuse writes of an earlier
   * leader.
   */
  readonly fencingToken: FencingToken;
  /** Aborts when the term ends before `resign`. While this process runs, that is before anybody else can lead. */
  readonly signal: Signal;
  /** Throws `LockLostError` unless the term certainly goes on for `marginMs` more. */
  throwIfOver(marginMs?: number): void;
  /** Ends the term. Idempotent. The end of the loop body does it too. */
  resign(): Promise<void>;
}

/** An election, as one process sees it. */
export interface Election {
  /**
   * Campaigns, and yields a term each time this process becomes the leader. Resigns the term at the end of the loop
   * body. Ends when `signal` aborts. Goes on while the backend fails. Rejects with `LockClosedError`, and with errors
   * after which no retry can succeed.
   */
  terms(options?: { readonly signal?: Signal | undefined }): AsyncIterableIterator<Term>;
  /** Resolves with the present leader; `undefined`: nobody leads. */
  current(): Promise<HolderStatus | undefined>;
  /** Yields the present leader, and the new one after every change, until `signal` aborts. */
  observe(options?: { readonly signal?: Signal | undefined }): AsyncIterableIterator<HolderStatus | undefined>;
}

/** Returns the election among all processes that use the same `name`. Throws `LockConfigError`. */
export function leader(locks: Locks, name: string, options: LeaderOptions = {}): Election {
  checkKey(name, "name");
  const settings = checkLeader(options);
  const current = async () => (await locks.inspect(name)).holders[0];
  return {
    terms: ({ signal } = {}) => campaign(locks, name, settings, signal),
    current,
    observe: ({ signal } = {}) => observe(current, settings.retry, signal),
  };
}

interface Settings {
  readonly lease: number;
  readonly renewDeadline: number;
  readonly retry: number;
  readonly owner: string | undefined;
}

function checkLeader(options: LeaderOptions): Settings {
  checkFields("options", options, ["lease", "renewDeadline", "retry", "owner"]);
  const { lease = 15_000, renewDeadline = 10_000, retry = 2_000, owner } = options;
  if (owner !== undefined) checkText("owner", owner);
  checkTtl(lease);
  checkDuration("renewDeadline", renewDeadline, 1);
  checkDuration("retry", retry, 1);
  if (renewDeadline >= lease) {
    throw new LockConfigError("renewDeadline", renewDeadline, `less than the lease (${lease})`);
  }
  if (retry * 1.2 >= renewDeadline) {
    throw new LockConfigError("retry", retry, `less than renewDeadline / 1.2 (${Math.floor(renewDeadline / 1.2)})`);
  }
  return { lease, renewDeadline, retry, owner };
}

async function* campaign(
  locks: Locks,
  name: string,
  settings: Settings,
  signal: Signal | undefined,
): AsyncGenerator<Term, void, void> {
  const { lease, retry, owner } = settings;
  while (!signal?.aborted) {
    let lock: Lock;
    try {
      // A campaign has no time limit, even if the locks have a default for other waits.
      lock = await locks.acquire(name, { ttl: lease, owner, signal, waitTimeout: Number.POSITIVE_INFINITY });
    } catch (error) {
      if (signal?.aborted) return;
      if (!isRetryable(error)) throw error;
      await delay(retry, { background: false, signal });
      continue;
    }
    const term = new LeaderTerm(lock, settings);
    try {
      yield term;
    } finally {
      await term.resign();
    }
  }
}

class LeaderTerm implements Term {
  readonly #lock: Lock;
  readonly #settings: Settings;
  readonly #over = new AbortController();
  readonly #ended = new AbortController();
  #stop: () => void = () => {};
  /** Monotonic ms before the last renewal that succeeded. A session goes on for longer than that without one. */
  #renewedAt = monotonicNow();
  #isRenewing = false;

  constructor(lock: Lock, settings: Settings) {
    this.#lock = lock;
    this.#settings = settings;
    this.#stop = onAbort(lock.signal, () => this.#end(lock.signal.reason));
    void this.#keep();
  }

  get fencingToken(): FencingToken {
    return this.#lock.fencingToken;
  }

  get signal(): Signal {
    return this.#over.signal;
  }

  throwIfOver(marginMs = 0): void {
    if (this.#over.signal.aborted) throw this.#over.signal.reason as LockLostError;
    this.#lock.throwIfLost(marginMs);
    const { renewDeadline } = this.#settings;
    if (this.#left > marginMs) return;
    const ago = Math.ceil(renewDeadline - this.#left);
    throw new LockLostError(this.#lock.key, `was renewed ${ago} ms ago, and the renew deadline is ${renewDeadline} ms`);
  }

  async resign(): Promise<void> {
    this.#stop();
    this.#ended.abort();
    await awaitConfirmation(this.#lock.release());
  }

  /** ms for which the term goes on without a renewal. */
  get #left(): number {
    return this.#renewedAt + this.#settings.renewDeadline - monotonicNow();
  }

  async #keep(): Promise<void> {
    for (;;) {
      const pause = Math.min(this.#settings.retry, Math.max(1, this.#left));
      await delay(pause, { background: true, signal: this.#ended.signal });
      if (this.#ended.signal.aborted) return;
      void this.#renew();
      try {
        this.throwIfOver();
      } catch (error) {
        this.#end(error);
      }
    }
  }

  /**
   * Renews once at a time: a server that does not answer gets no further request meanwhile. A failure needs no
   * handling, because the deadline does not move then.
   */
  async #renew(): Promise<void> {
    if (this.#isRenewing) return;
    this.#isRenewing = true;
    const askedAt = monotonicNow();
    try {
      await this.#lock.extend();
      this.#renewedAt = askedAt;
    } catch {
      // The term ends by itself when this goes on.
    }
    this.#isRenewing = false;
  }

  #end(reason: unknown): void {
    this.#stop();
    this.#ended.abort();
    this.#over.abort(reason);
    void this.#lock.release();
  }
}

async function* observe(
  current: () => Promise<HolderStatus | undefined>,
  every: number,
  signal: Signal | undefined,
): AsyncGenerator<HolderStatus | undefined, void, void> {
  let last: FencingToken | undefined | "nobody looked yet" = "nobody looked yet";
  while (!signal?.aborted) {
    try {
      const holder = await current();
      if (holder?.fencingToken !== last) {
        last = holder?.fencingToken;
        yield holder;
      }
    } catch (error) {
      if (!isRetryable(error)) throw error;
    }
    await delay(every, { background: false, signal });
  }
}
