import { setImmediate as nextTurn } from "node:timers/promises";
import { type Signal } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import { waitSlice } from "../../families/contract/session.js";
import { unserved } from "../../client/connection-queue.js";
import { isFull } from "../../client/server-failure.js";
import type { LockPrimitive, TakenLock, WantedLock } from "./lock-primitive.js";
import type { LockSession } from "./lock-session.js";
import type { Revocations } from "./revocations.js";
import type { SessionPool } from "./session-pool.js";
import { defaultDeadline, type TokenTable } from "./token-table.js";

/** If a release gets no reply in this time, its session is terminated from another connection. */
const releaseTimeout = 1_000;
/**
 * How long an attempt waits for a connection before it leaves the waiting to `waitTurn`. If locks are held only
 * briefly, a connection becomes free sooner.
 */
const briefWait = 200;
/** How late the server may report a lock wait timeout. MySQL checks only once per second. */
const imprecision = 1_500;

/** The components that all claims of a provider share. */
export interface ConnectionAccess {
  readonly pool: SessionPool;
  readonly primitive: LockPrimitive;
  readonly tokens: TokenTable;
  readonly revocations: Revocations;
}

/**
 * Manages the sessions on which one claim tries and waits for its lock. The session that gets the lock goes to the
 * claim.
 */
export class ClaimSessions {
  /** The lock that the claim is for. A downgrade changes its mode. */
  wanted: WantedLock;
  readonly #access: ConnectionAccess;
  /** Whether the claim will call `wait`. If so, `take` waits only briefly for a connection. */
  readonly #join: boolean;
  readonly #ttl: number;
  /** Aborts when the claim is released. */
  readonly #released: Signal;
  /** Destroyed sessions that may still hold the lock on the server. */
  readonly #doubtful = new Set<LockSession>();
  /** When a healthy server must have replied to the current wait, at the latest with a timeout. */
  #answerDue = Number.POSITIVE_INFINITY;

  constructor(access: ConnectionAccess, wanted: WantedLock, join: boolean, ttl: number, released: Signal) {
    this.#access = access;
    this.wanted = wanted;
    this.#join = join;
    this.#ttl = ttl;
    this.#released = released;
  }

  /** Since when the server's reply has been overdue, or `undefined` if it is not. */
  get silentSince(): number | undefined {
    return monotonicNow() > this.#answerDue ? this.#answerDue : undefined;
  }

  /**
   * Tries the lock once. Resolves with the session that holds it, or with `undefined` if the lock or a connection was
   * not available.
   */
  async take(deadline: number): Promise<(TakenLock & { readonly session: LockSession }) | undefined> {
    const { pool, primitive, tokens } = this.#access;
    await tokens.prepare({ deadline });
    const session = await this.#find(deadline);
    if (session === undefined) return undefined;
    try {
      const taken = await primitive.take({ session, wanted: this.wanted, deadline });
      if (taken !== undefined) {
        // Registering the lock starts the heartbeats, so the session survives however long issuing the token takes.
        session.enter(this.wanted.id);
        return { ...taken, session };
      }
    } catch (error) {
      tokens.doubt(error);
      await this.abandon(session);
      // If the server is at its connection limit, queue for one of the open connections instead of failing.
      const canWait = !this.#join && pool.alive && monotonicNow() < deadline;
      if (canWait && isFull(error)) return this.take(deadline);
      throw error;
    }
    this.leave(session);
    return undefined;
  }

  /**
   * Waits for the lock and resolves with the session that holds it. Resolves with `undefined` if there was no
   * connection to wait on; `take` may still find the lock free.
   */
  async wait(signal: Signal): Promise<LockSession | undefined> {
    const { pool, primitive, tokens } = this.#access;
    await tokens.prepare({ deadline: defaultDeadline(), signal });
    const find = () => pool.own(this.#ttl);
    for (let last = false; ; last = true) {
      // Waiting needs a dedicated session, but held locks may occupy all of them. `take` only needs to share one, so
      // return to it from time to time.
      const end = primitive.sharesSessions ? monotonicNow() + waitSlice : Number.POSITIVE_INFINITY;
      const session = await pool.wait(find, end, signal, last);
      if (session === undefined) return undefined;
      if (await this.#waitOn(session, signal)) return session;
    }
  }

  /** Releases the lock on the server. */
  free(session: LockSession): Promise<void> {
    return this.#access.primitive.free({ session, wanted: this.wanted, deadline: monotonicNow() + releaseTimeout });
  }

  /** Returns a session that does not hold this lock to the pool. */
  leave(session: LockSession): void {
    session.leave(this.wanted.id);
    this.#access.pool.give(session);
  }

  /** Cleans up after a failure that left it unknown whether the session holds the lock. */
  async abandon(session: LockSession): Promise<void> {
    const { pool } = this.#access;
    const { id } = this.wanted;
    session.leave(id);
    // A session that has not opened yet cannot hold the lock, but it may never open.
    if (!session.used) {
      if (!session.empty) return;
      // On a busy server, connecting can take longer than any caller waits. Keep the session for the next caller.
      if (session.isComing) pool.give(session);
      else session.destroy();
      return;
    }
    if (!session.empty && !session.exclusive) {
      // Destroying the session would lose its other locks, so try to release just this lock.
      session.enter(id);
      await this.free(session).catch(() => session.destroy());
      return this.leave(session);
    }
    this.#doubtful.add(session);
    session.destroy();
  }

  /** Waits until the abandoned sessions have ended. One that still held the lock would block this claim. */
  async settleDoubts(): Promise<void> {
    for (const session of this.#doubtful) {
      await session.confirmEnd();
      this.#doubtful.delete(session);
    }
  }

  async #find(deadline: number): Promise<LockSession | undefined> {
    const { pool, primitive } = this.#access;
    const find = () => (primitive.sharesSessions ? pool.share(this.wanted.id, this.#ttl) : pool.own(this.#ttl));
    // Do not queue behind claims that need a dedicated session if this lock can share one.
    const last = this.#join && !primitive.sharesSessions;
    const end = this.#join ? Math.min(deadline, monotonicNow() + briefWait) : deadline;
    const session = await pool.wait(find, end, this.#released, last);
    if (session !== undefined || this.#join) return session;
    throw unserved(this.#released.aborted ? "the call was aborted" : `all ${pool.size} connections are in use`);
  }

  /**
   * Waits for the lock on the session. Resolves with false if it yielded the session to a queued claim instead, because
   * the current holder may need another connection to finish its work.
   */
  async #waitOn(session: LockSession, signal: Signal): Promise<boolean> {
    const { pool, primitive, tokens } = this.#access;
    const enough = monotonicNow() + waitSlice / 2;
    try {
      while (!(await this.#waitOnce(session, signal))) {
        if (monotonicNow() < enough || !pool.wanted) continue;
        this.leave(session);
        // Let the woken claim run first, or this claim would take the session straight back.
        await nextTurn();
        return false;
      }
      session.enter(this.wanted.id);
      // The wait is over, so other locks can share the session again.
      session.exclusive = !primitive.sharesSessions;
      return true;
    } catch (error) {
      tokens.doubt(error);
      await this.abandon(session);
      throw error;
    }
  }

  async #waitOnce(session: LockSession, signal: Signal): Promise<boolean> {
    this.#answerDue = monotonicNow() + waitSlice + imprecision;
    const deadline = monotonicNow() + 2 * waitSlice;
    try {
      return await this.#access.primitive.wait({ session, wanted: this.wanted, deadline, signal });
    } finally {
      this.#answerDue = Number.POSITIVE_INFINITY;
    }
  }
}
