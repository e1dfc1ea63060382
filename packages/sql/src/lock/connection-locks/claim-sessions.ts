import { setImmediate as nextTurn } from "node:timers/promises";
import { LockBackendError, type Signal } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import type { Settings } from "../../config/options.js";
import { waitSliceMs } from "../../families/contract/session.js";
import { isConnectionLimit, noConnectionError } from "../../client/server-failure.js";
import type { HeldChecks } from "./held-checks.js";
import type { LockPrimitive, AcquiredLock, LockTarget } from "./lock-primitive.js";
import type { LockSession } from "./lock-session.js";
import { waitInQueue } from "./queued-wait.js";
import type { Revocations } from "./revocations.js";
import type { SessionPool } from "./session-pool.js";
import { defaultDeadline, type TokenTable } from "./token-table.js";

/** If a release gets no reply in this time, its session is terminated from another connection. */
const releaseTimeoutMs = 1_000;
/** How long an attempt waits for a shared session before it leaves the waiting to `waitTurn`. */
const sharedWaitMs = 200;
/** The same for a dedicated session. Core only sees the load on the pool as long as the attempts wait for it. */
const dedicatedWaitMs = 2_000;
/** How late the server may report a lock wait timeout. MySQL checks only once per second. */
const serverTimeoutSlackMs = 1_500;

/** The components that all claims of a provider share. */
export interface ConnectionContext {
  readonly pool: SessionPool;
  readonly primitive: LockPrimitive;
  readonly tokens: TokenTable;
  readonly heldChecks: HeldChecks;
  readonly revocations: Revocations;
  readonly waiting: Settings["waiting"];
}

interface SessionLock extends AcquiredLock {
  readonly session: LockSession;
}

/**
 * Manages the sessions on which one claim tries and waits for its lock. The session that gets the lock goes to the
 * claim.
 */
export class ClaimSessions {
  /** The lock that the claim is for. A downgrade changes its mode. */
  target: LockTarget;
  readonly #context: ConnectionContext;
  /** Whether the claim will call `wait`. If so, `tryAcquire` waits only briefly for a connection. */
  readonly #willWait: boolean;
  readonly #ttl: number;
  /** Aborts when the claim is released. */
  readonly #released: Signal;
  /** Destroyed sessions that may still hold the lock on the server. */
  readonly #abandoned = new Set<LockSession>();
  /** When a healthy server must have replied to the current wait, at the latest with a timeout. */
  #replyDueAt = Number.POSITIVE_INFINITY;
  #isOverCapacity = false;
  #isFindingSession = false;

  constructor(context: ConnectionContext, target: LockTarget, willWait: boolean, ttl: number, released: Signal) {
    this.#context = context;
    this.target = target;
    this.#willWait = willWait;
    this.#ttl = ttl;
    this.#released = released;
  }

  /** True if the last attempt got no connection, and the lock seemed to be free. */
  get isOverCapacity(): boolean {
    return this.#isOverCapacity;
  }

  /** Since when the server's reply has been overdue, or `undefined` if it is not. */
  get silentSince(): number | undefined {
    return monotonicNow() > this.#replyDueAt ? this.#replyDueAt : undefined;
  }

  /** Creates the error for an attempt that has reached its deadline, which is not always the server's fault. */
  timeoutError(): LockBackendError {
    const { pool } = this.#context;
    const isExhausted = this.#isFindingSession && pool.isFullOfLocks;
    const message = isExhausted ? exhaustedMessage(pool) : "the database did not answer in time";
    return new LockBackendError(message, { retryable: true });
  }

  /**
   * Tries the lock once. Resolves with the session that holds it, or with `undefined` if the lock or a connection was
   * not available.
   */
  async tryAcquire(deadline: number): Promise<SessionLock | undefined> {
    this.#context.pool.openFirst(this.#ttl);
    await this.#context.tokens.prepare({ deadline });
    this.#isFindingSession = true;
    const session = await this.#findSession(deadline);
    this.#isFindingSession = false;
    if (session !== undefined) return this.#tryOn(session, deadline);
    if (!this.#released.aborted) {
      this.#isOverCapacity = !(await this.#context.heldChecks.isKnownHeld(this.target, deadline));
    }
    return undefined;
  }

  async #tryOn(session: LockSession, deadline: number, signal?: Signal): Promise<SessionLock | undefined> {
    const { pool, primitive, tokens } = this.#context;
    this.#isOverCapacity = false;
    try {
      const acquired = await primitive.tryAcquire({ session, target: this.target, deadline, signal });
      if (acquired !== undefined) {
        // Registering the lock starts the heartbeats, so the session survives however long issuing the token takes.
        session.register(this.target.id);
        return { ...acquired, session };
      }
    } catch (error) {
      tokens.recheckIfMissing(error);
      await this.abandon(session);
      // If the server is at its connection limit, queue for one of the open connections instead of failing.
      const canWait = !this.#willWait && pool.hasUsableSession && monotonicNow() < deadline;
      if (canWait && isConnectionLimit(error)) return this.tryAcquire(deadline);
      throw error;
    }
    this.returnSession(session);
    return undefined;
  }

  /**
   * Waits for the lock and resolves with the session that holds it. Resolves with `undefined` if there was no
   * connection to wait on, or if the claim had to end it; `tryAcquire` may still find the lock free.
   */
  async wait(signal: Signal): Promise<SessionLock | undefined> {
    const { pool, primitive, tokens } = this.#context;
    await tokens.prepare({ deadline: defaultDeadline(), signal });
    const find = () => pool.getDedicated(this.#ttl);
    for (let yieldToWaiters = false; ; yieldToWaiters = true) {
      // Waiting needs a dedicated session, but held locks may occupy all of them. `tryAcquire` only needs to share one,
      // so return to it from time to time.
      const sliceDeadline = primitive.sharesSessions ? monotonicNow() + waitSliceMs : Number.POSITIVE_INFINITY;
      const session = await pool.wait(find, sliceDeadline, signal, yieldToWaiters);
      if (session === undefined) return undefined;
      // If the key is taken after all, core has to hear of it from another attempt.
      if (this.#isOverCapacity && !primitive.sharesSessions) return this.#tryOn(session, defaultDeadline(), signal);
      const acquired = await this.#waitOn(session, signal);
      if (acquired !== undefined) return { ...acquired, session };
      if (this.#abandoned.has(session)) return undefined;
    }
  }

  /** Releases the lock on the server. */
  release(session: LockSession): Promise<void> {
    return this.#context.primitive.release({
      session,
      target: this.target,
      deadline: monotonicNow() + releaseTimeoutMs,
    });
  }

  /** Returns a session that does not hold this lock to the pool. */
  returnSession(session: LockSession): void {
    session.unregister(this.target.id);
    this.#context.pool.release(session);
  }

  /** Cleans up after a failure that left it unknown whether the session holds the lock. */
  async abandon(session: LockSession): Promise<void> {
    const { pool } = this.#context;
    const { id } = this.target;
    session.unregister(id);
    // A session that has not opened yet cannot hold the lock, but it may never open.
    if (!session.wasOpened) {
      if (!session.isEmpty) return;
      // On a busy server, connecting can take longer than any caller waits. Keep the session for the next caller.
      if (session.isOpening) pool.release(session);
      else session.destroy();
      return;
    }
    if (!session.isEmpty && !session.isDedicated) {
      // Destroying the session would lose its other locks, so try to release just this lock.
      session.register(id);
      await this.release(session).catch(() => session.destroy());
      return this.returnSession(session);
    }
    this.#abandoned.add(session);
    session.destroy();
  }

  /** Waits until the abandoned sessions have ended. One that still held the lock would block this claim. */
  async confirmAbandonedEnded(): Promise<void> {
    for (const session of this.#abandoned) {
      await session.confirmEnd();
      this.#abandoned.delete(session);
    }
  }

  async #findSession(deadline: number): Promise<LockSession | undefined> {
    const { pool, primitive } = this.#context;
    const find = (skipsNew: boolean) =>
      primitive.sharesSessions ? pool.getShared(this.target.id, this.#ttl) : pool.getDedicated(this.#ttl, skipsNew);
    // Do not queue behind claims that need a dedicated session if this lock can share one.
    const yieldToWaiters = this.#willWait && !primitive.sharesSessions;
    const now = monotonicNow();
    // A statement that starts just before the deadline would time out and destroy its connection.
    const waitMs = Math.min(primitive.sharesSessions ? sharedWaitMs : dedicatedWaitMs, ((deadline - now) * 2) / 3);
    const waitDeadline = this.#willWait ? now + waitMs : deadline;
    const session = await pool.wait(find, waitDeadline, this.#released, yieldToWaiters);
    if (session !== undefined || this.#willWait) return session;
    if (this.#released.aborted) throw noConnectionError("the call was aborted");
    throw noConnectionError(exhaustedMessage(pool));
  }

  /**
   * Waits for the lock on the session. Resolves with `undefined` if it yielded the session to a queued claim instead,
   * because the current holder may need another connection to finish its work. With `waiting: "queue"`, that result
   * means that the session was abandoned.
   */
  async #waitOn(session: LockSession, signal: Signal): Promise<AcquiredLock | undefined> {
    const { pool, primitive, tokens, waiting } = this.#context;
    const mayYieldAt = monotonicNow() + waitSliceMs / 2;
    try {
      let acquired: AcquiredLock | undefined;
      for (;;) {
        acquired = await this.#waitOnce(session, signal);
        if (acquired !== undefined) break;
        if (waiting === "queue") {
          await this.abandon(session);
          return undefined;
        }
        if (monotonicNow() < mayYieldAt || !pool.hasWaiters) continue;
        this.returnSession(session);
        // Let the woken claim run first, or this claim would take the session straight back.
        await nextTurn();
        return undefined;
      }
      session.register(this.target.id);
      // The wait is over, so other locks can share the session again.
      session.isDedicated = !primitive.sharesSessions;
      return acquired;
    } catch (error) {
      tokens.recheckIfMissing(error);
      await this.abandon(session);
      throw error;
    }
  }

  async #waitOnce(session: LockSession, signal: Signal): Promise<AcquiredLock | undefined> {
    const { pool, primitive, tokens, waiting } = this.#context;
    const { target } = this;
    const expectReply = () => {
      this.#replyDueAt = monotonicNow() + waitSliceMs + serverTimeoutSlackMs;
    };
    expectReply();
    try {
      if (waiting === "queue") {
        const isGranted = await waitInQueue({ pool, tokens, session, target, onConfirmed: expectReply }, signal);
        return isGranted ? {} : undefined;
      }
      return await primitive.wait({ session, target, deadline: monotonicNow() + 2 * waitSliceMs, signal });
    } finally {
      this.#replyDueAt = Number.POSITIVE_INFINITY;
    }
  }
}

function exhaustedMessage({ size }: SessionPool): string {
  return `all ${size} connections are in use. With "for-update", each lock needs its own, including that of a finished job. Raise "connections", or use the strategy "version"`;
}
