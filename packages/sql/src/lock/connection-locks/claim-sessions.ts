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

/** ms that a release without an answer is waited for before its session is ended from the side. */
const releaseTimeout = 1_000;
/** ms that a claim waits for a connection before its turn is about that. Where locks are held for a moment, one is free sooner. */
const briefWait = 200;
/** ms that a server may be late with saying that it waited in vain: MySQL looks once a second. */
const imprecision = 1_500;

/** The parts that all claims of a provider share. */
export interface ConnectionAccess {
  readonly pool: SessionPool;
  readonly primitive: LockPrimitive;
  readonly tokens: TokenTable;
  readonly revocations: Revocations;
}

/** The sessions on which one claim tries to take its lock and waits for it. A session that took the lock is returned. */
export class ClaimSessions {
  /** The lock, as the claim wants it now. */
  wanted: WantedLock;
  readonly #access: ConnectionAccess;
  /** In `take`, the claim waits for a connection only for a moment; `wait` waits for one. */
  readonly #join: boolean;
  readonly #ttl: number;
  /** Aborts when the claim is released. */
  readonly #released: Signal;
  /** Sessions that may have the lock although they were given up. */
  readonly #doubtful = new Set<LockSession>();
  /** Monotonic ms at which the server says that it waited in vain, if it lives. */
  #answerDue = Number.POSITIVE_INFINITY;

  constructor(access: ConnectionAccess, wanted: WantedLock, join: boolean, ttl: number, released: Signal) {
    this.#access = access;
    this.wanted = wanted;
    this.#join = join;
    this.#ttl = ttl;
    this.#released = released;
  }

  /** Monotonic ms since which the server owes an answer; `undefined`: it does not. */
  get silentSince(): number | undefined {
    return monotonicNow() > this.#answerDue ? this.#answerDue : undefined;
  }

  /** Resolves with the session that has the lock now; `undefined`: the lock was not free, or no connection was. */
  async take(deadline: number): Promise<(TakenLock & { readonly session: LockSession }) | undefined> {
    const { pool, primitive, tokens } = this.#access;
    await tokens.prepare({ deadline });
    const session = await this.#find(deadline);
    if (session === undefined) return undefined;
    try {
      const taken = await primitive.take({ session, wanted: this.wanted, deadline });
      if (taken !== undefined) {
        // From here on it is kept alive: the token may take as long as it likes.
        session.enter(this.wanted.id);
        return { ...taken, session };
      }
    } catch (error) {
      tokens.doubt(error);
      await this.abandon(session);
      // The server has no room for another connection: the claim waits in the queue for those that there are.
      const canWait = !this.#join && pool.alive && monotonicNow() < deadline;
      if (canWait && isFull(error)) return this.take(deadline);
      throw error;
    }
    this.leave(session);
    return undefined;
  }

  /**
   * Waits for the lock, and resolves with the session that has it; `undefined`: there is no connection to wait on, and `take` may find the lock
   * free all the same.
   */
  async wait(signal: Signal): Promise<LockSession | undefined> {
    const { pool, primitive, tokens } = this.#access;
    await tokens.prepare({ deadline: defaultDeadline(), signal });
    const find = () => pool.own(this.#ttl);
    for (let last = false; ; last = true) {
      // Locks may live by every connection there is. One more needs only a place among them.
      const end = primitive.sharesSessions ? monotonicNow() + waitSlice : Number.POSITIVE_INFINITY;
      const session = await pool.wait(find, end, signal, last);
      if (session === undefined) return undefined;
      if (await this.#waitOn(session, signal)) return session;
    }
  }

  /** Frees the lock in its session. */
  free(session: LockSession): Promise<void> {
    return this.#access.primitive.free({ session, wanted: this.wanted, deadline: monotonicNow() + releaseTimeout });
  }

  /** Gives back a session that does not have the lock. */
  leave(session: LockSession): void {
    session.leave(this.wanted.id);
    this.#access.pool.give(session);
  }

  /** Gives up a session after a failure, when nobody knows whether it has the lock. */
  async abandon(session: LockSession): Promise<void> {
    const { pool } = this.#access;
    const { id } = this.wanted;
    session.leave(id);
    // Not even opened, it has done nothing; but it may never be.
    if (!session.used) {
      if (!session.empty) return;
      // On a busy server it comes later than anybody waits for it, and then it is there for the next.
      return session.isComing ? pool.give(session) : session.destroy();
    }
    if (!session.empty && !session.exclusive) {
      // Others live by it: what was done has to be undone there.
      session.enter(id);
      await this.free(session).catch(() => session.destroy());
      return this.leave(session);
    }
    this.#doubtful.add(session);
    session.destroy();
  }

  /** Resolves when the sessions are over that may have the lock: they would refuse it to the claim itself. */
  async settleDoubts(): Promise<void> {
    for (const session of this.#doubtful) {
      await session.confirmEnd();
      this.#doubtful.delete(session);
    }
  }

  async #find(deadline: number): Promise<LockSession | undefined> {
    const { pool, primitive } = this.#access;
    const find = () => (primitive.sharesSessions ? pool.share(this.wanted.id, this.#ttl) : pool.own(this.#ttl));
    // Others may wait for a connection of their own, while this lock needs only a place in one.
    const last = this.#join && !primitive.sharesSessions;
    const end = this.#join ? Math.min(deadline, monotonicNow() + briefWait) : deadline;
    const session = await pool.wait(find, end, this.#released, last);
    if (session !== undefined || this.#join) return session;
    throw unserved(this.#released.aborted ? "the call was given up" : `all ${pool.size} connections are taken`);
  }

  /** Resolves with false if it gave the connection to those who have none: whoever has the lock may need one more to come to its end. */
  async #waitOn(session: LockSession, signal: Signal): Promise<boolean> {
    const { pool, primitive, tokens } = this.#access;
    const enough = monotonicNow() + waitSlice / 2;
    try {
      while (!(await this.#waitOnce(session, signal))) {
        if (monotonicNow() < enough || !pool.wanted) continue;
        this.leave(session);
        // Or this claim would be the first to ask for one, and take it back.
        await nextTurn();
        return false;
      }
      session.enter(this.wanted.id);
      // Other locks may live by it as well as by any.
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
