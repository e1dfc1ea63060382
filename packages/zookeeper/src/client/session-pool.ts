import type { Signal } from "@dlock/core";
import { delay, monotonicNow, onAbort } from "@dlock/core/adapter";
import { maxSessionBytes } from "./ephemeral-budget.js";
import { ZooKeeperError } from "./protocol/zookeeper-error.js";
import type { Session } from "./session.js";
import type { SharedSession } from "./shared-session.js";

/**
 * Servers accept 60 connections from one address by default (`maxClientCnxns`), and other clients need some of them.
 */
const maxSessions = 32;
/** An overflow session is closed after it has had no nodes and no new claims for this long. */
const idleMs = 5_000;

/**
 * The sessions of one provider. Overflow sessions are opened only when the primary session has no room for more
 * ephemeral nodes.
 */
export class SessionPool {
  readonly #create: () => SharedSession;
  readonly #primary: SharedSession;
  /** Maps each overflow session to the monotonic time at which it was last chosen. */
  readonly #overflow = new Map<SharedSession, number>();
  #isClosed = false;

  constructor(create: () => SharedSession) {
    this.#create = create;
    this.#primary = create();
  }

  /** The reason why one of the sessions is disconnected, or `undefined` if all are connected. */
  get lastError(): Error | undefined {
    return this.#all.find(({ lastError }) => lastError !== undefined)?.lastError;
  }

  /** Any open session, which may be disconnected at the moment. */
  get live(): Session | undefined {
    return this.#primary.live ?? this.#all.find(({ live }) => live !== undefined)?.live;
  }

  /**
   * Resolves with a connected session that had room for `bytes` when it was chosen. The caller must check again,
   * because concurrent callers may have used that room. Rejects by the deadline, or immediately if all sessions are
   * full.
   */
  ready(deadline: number, bytes: number = 0): Promise<Session> {
    if (this.#isClosed) {
      return Promise.reject(new ZooKeeperError("CLOSED", "this provider is closed", { noEffect: true }));
    }
    if (bytes === 0 || hasRoom(this.#primary, bytes)) return this.#primary.ready(deadline);
    const shared =
      Array.from(this.#overflow.keys()).find((candidate) => hasRoom(candidate, bytes)) ?? this.#grow(bytes);
    if (shared === undefined) return Promise.reject(tooManyNodes());
    this.#overflow.set(shared, monotonicNow());
    return shared.ready(deadline);
  }

  /** Rejects further calls, runs `beforeClose`, and then closes all sessions. The signal drops them immediately. */
  async close(beforeClose: () => Promise<void>, signal?: Signal): Promise<void> {
    this.#isClosed = true;
    const dropSessions = (): void => {
      for (const shared of this.#all) shared.drop();
    };
    const unsubscribe = signal && onAbort(signal, dropSessions);
    await beforeClose();
    await Promise.all(this.#all.map((shared) => shared.close()));
    unsubscribe?.();
  }

  get #all(): readonly SharedSession[] {
    return [this.#primary, ...this.#overflow.keys()];
  }

  #grow(bytes: number): SharedSession | undefined {
    if (this.#all.length >= maxSessions || bytes > maxSessionBytes) return undefined;
    const shared = this.#create();
    void this.#closeWhenIdle(shared);
    return shared;
  }

  async #closeWhenIdle(shared: SharedSession): Promise<void> {
    do {
      await delay(idleMs, { background: true });
    } while (!this.#isClosed && !this.#isIdle(shared));
    if (this.#isClosed) return;
    this.#overflow.delete(shared);
    await shared.close();
  }

  #isIdle(shared: SharedSession): boolean {
    const chosenAt = this.#overflow.get(shared) ?? 0;
    // Claims may be waiting for a session that is connecting, and have not reserved their bytes yet.
    if (monotonicNow() - chosenAt < idleMs || shared.isOpening) return false;
    const { live } = shared;
    return live === undefined || (live.isReady && live.budget.isUnused);
  }
}

function hasRoom({ live }: SharedSession, bytes: number): boolean {
  return live === undefined ? bytes <= maxSessionBytes : live.budget.fits(bytes);
}

function tooManyNodes(): ZooKeeperError {
  const limit = `${maxSessions} sessions with ${maxSessionBytes / 1_000_000} MB of node paths each`;
  const message = `the holds and waiters of this provider have reached its limit of ${limit}`;
  return new ZooKeeperError("TOO_MANY_NODES", message, { noEffect: true });
}
