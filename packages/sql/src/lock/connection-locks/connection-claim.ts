import { type FencingToken, LockBackendError, type Signal } from "@dlock/core";
import {
  checkFloor,
  type ClaimRequest,
  ClaimSteps,
  DeadlineTimer,
  monotonicNow,
  PlainSignal,
  type SessionClaim,
  withAnySignal,
  withDeadline,
} from "@dlock/core/adapter";
import { retryOnNewPrimary } from "../../client/former-primary.js";
import { ClaimSessions, type ConnectionContext } from "./claim-sessions.js";
import type { AcquiredLock } from "./lock-primitive.js";
import type { LockSession } from "./lock-session.js";
import { defaultDeadline } from "./token-table.js";

/** The sweep deletes token rows that have not been written for a day, so a holder rewrites its row twice a day. */
const rowRefreshIntervalMs = 12 * 60 * 60 * 1_000;

/** A claim for a lock that is held for as long as its connection is alive. */
export class ConnectionClaim implements SessionClaim {
  readonly ttl: number;
  revoked = false;
  readonly #context: ConnectionContext;
  readonly #sessions: ClaimSessions;
  /** Undefined if the server cannot downgrade atomically. */
  readonly downgrade: SessionClaim["downgrade"];
  /** Undefined with `waiting: "poll"`, which makes core poll. */
  readonly waitTurn: SessionClaim["waitTurn"];
  readonly #lost = new PlainSignal();
  readonly #steps: ClaimSteps = new ClaimSteps(() => this.#sessions.timeoutError());
  /** The session that holds the lock. */
  #session: LockSession | undefined;
  #token: FencingToken | undefined;
  /** The result of the last wait, if it ended with the lock. */
  #grantFromWait: AcquiredLock | undefined;
  #mayHaveReaderRow = false;
  /** The highest floor passed to `raise`. If it exceeds the token, `inspect` shows it instead of the token. */
  #floor: FencingToken = 0n;
  /** Periodically rewrites the token row, from which `inspect` reads the holder. */
  readonly #rowRefreshTimer = new DeadlineTimer(() => this.#refreshRow(), { background: true });

  constructor(context: ConnectionContext, request: ClaimRequest, ttl: number) {
    const { key, id, owner, mode, join } = request;
    const { primitive } = context;
    this.ttl = ttl;
    this.#context = context;
    const target = { id: primitive.idOf(key), key, claim: id, owner, mode };
    this.#sessions = new ClaimSessions(context, target, join, ttl, this.#steps.released);
    if (context.waiting !== "poll") this.waitTurn = this.#waitTurn.bind(this);
    if (primitive.downgrade !== undefined) this.downgrade = () => this.#steps.run(() => this.#downgrade());
  }

  get lost(): Signal {
    return this.#lost.signal;
  }

  certainUntil(): number {
    return this.#session?.certainUntil ?? Number.NEGATIVE_INFINITY;
  }

  get silentSince(): number | undefined {
    return this.#sessions.silentSince;
  }

  get isOverCapacity(): boolean {
    return this.#sessions.isOverCapacity;
  }

  tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    const attempt = () =>
      retryOnNewPrimary(() => this.#attempt(deadline), deadline).catch((error: unknown) => {
        this.#context.tokens.warnIfTableLocked(error);
        throw error;
      });
    const token = this.#steps.tryAcquire(deadline, attempt, () => this.#undo());
    // A reader cannot join a batch.
    return this.#sessions.target.mode === "shared"
      ? this.#context.tokens.leases.table.countGroupOperation(this, token)
      : token;
  }

  async #waitTurn(signal: Signal): Promise<void> {
    const { released } = this.#steps;
    if (signal.aborted || released.aborted) return;
    await withAnySignal([signal, released], async (stopSignal) => {
      try {
        await this.#steps.run(() => this.#wait(stopSignal));
      } catch (error) {
        if (!stopSignal.aborted) throw error;
      }
    });
  }

  renew(): Promise<boolean> {
    const token = this.#token;
    if (token !== undefined && !this.#steps.released.aborted) {
      for (const visibleToken of this.#floor > token ? [token, this.#floor] : [token]) {
        this.#context.revocations.check(this.#sessions.target.key, visibleToken, () => this.#revoke());
      }
    }
    return this.#heartbeat();
  }

  async #heartbeat(): Promise<boolean> {
    const isOver = () => this.#steps.released.aborted || this.#lost.aborted;
    if (isOver() || this.#token === undefined) return false;
    try {
      await this.#session?.heartbeat();
    } catch (error) {
      if (!isOver()) throw error;
    }
    return !isOver();
  }

  async raise(floor: FencingToken): Promise<boolean> {
    if (!(await this.#heartbeat())) return false;
    const { target } = this.#sessions;
    checkFloor(floor, target.key);
    if (floor > this.#floor) this.#floor = floor;
    await this.#context.tokens.raise(target, floor);
    return true;
  }

  release(): Promise<void> {
    return this.#steps.release(() => this.#free());
  }

  async #attempt(deadline: number): Promise<FencingToken | undefined> {
    if (this.#lost.aborted) throw connectionEndedError(this.#lost.reason);
    if (this.#token !== undefined) {
      await this.#verifySession(deadline);
      return this.#token;
    }
    await this.#sessions.confirmAbandonedEnded();
    // `waitTurn` has already acquired the lock.
    if (this.#session !== undefined) {
      // The session is trusted from when the wait was sent. After a long wait, the hold would start with little or none
      // of its ttl, so the claim gets another token, which also confirms the session.
      const token = this.#session.isHeartbeatDue ? undefined : this.#grantFromWait?.token;
      return this.#establishHold(this.#session, { token, clock: this.#grantFromWait?.clock }, deadline);
    }
    const acquired = await this.#sessions.tryAcquire(deadline);
    this.#session = acquired?.session;
    return acquired && this.#establishHold(acquired.session, acquired, deadline);
  }

  /**
   * Verifies the session with a heartbeat. It needs a deadline, because a heartbeat can take a whole ttl and `release`
   * would have to wait for it.
   */
  async #verifySession(deadline: number): Promise<void> {
    const timeoutError = (): Error => this.#sessions.timeoutError();
    await withDeadline(async () => this.#session?.heartbeat(), deadline, timeoutError, { background: true });
  }

  /** Turns an acquired lock into a hold with a fencing token. `issuedToken` is set if the token came with the lock. */
  async #establishHold(
    session: LockSession,
    { token: issuedToken, clock, lastToken }: AcquiredLock,
    deadline: number,
  ): Promise<FencingToken> {
    const { target } = this.#sessions;
    this.#mayHaveReaderRow ||= target.mode === "shared";
    try {
      const step = { session, target, deadline, clock, lastToken };
      const token = issuedToken ?? (await this.#context.primitive.nextToken(step));
      // A forced release could not list this reader until now, and may have reported the token as unused.
      if (target.mode === "shared" && (await this.#context.revocations.isWithdrawn(target.key, token, deadline))) {
        throw new LockBackendError("a forced release ended the attempt", { retryable: true });
      }
      if (session.certainUntil === Number.NEGATIVE_INFINITY) throw connectionEndedError(undefined);
      session.register(target.id, (reason) => this.#onSessionLost(reason));
      this.#token = token;
      this.#rowRefreshTimer.set(monotonicNow() + rowRefreshIntervalMs);
      return token;
    } catch (error) {
      await this.#undo();
      throw error;
    }
  }

  /** Releases a lock that was acquired but never reported to the caller. */
  async #undo(): Promise<void> {
    const session = this.#session;
    this.#session = undefined;
    this.#token = undefined;
    this.#rowRefreshTimer.clear();
    if (session !== undefined) await this.#sessions.abandon(session);
  }

  async #wait(signal: Signal): Promise<void> {
    if (signal.aborted || this.#session !== undefined) return;
    await this.#sessions.confirmAbandonedEnded();
    const acquired = await this.#sessions.wait(signal);
    this.#session = acquired?.session;
    this.#grantFromWait = acquired;
  }

  async #downgrade(): Promise<boolean> {
    if (!(await this.#heartbeat())) return false;
    const { target } = this.#sessions;
    if (target.mode === "shared") return true;
    const [session, token] = [this.#session, this.#token];
    if (session === undefined || token === undefined) return false;
    this.#mayHaveReaderRow = true;
    await this.#context.primitive.downgrade?.({ session, target, deadline: defaultDeadline() }, token);
    this.#sessions.target = { ...target, mode: "shared" };
    return true;
  }

  #refreshRow(): void {
    this.#rowRefreshTimer.set(monotonicNow() + rowRefreshIntervalMs);
    // A failure is harmless: at worst, `inspect` misses the holder until the next refresh.
    this.#context.tokens.raise(this.#sessions.target, this.#token ?? 0n).catch(() => {});
  }

  #revoke(): void {
    if (this.#steps.released.aborted || this.#lost.aborted) return;
    this.revoked = true;
    this.#lost.abort(new LockBackendError("the hold was revoked", { retryable: true }));
  }

  #onSessionLost(reason: unknown): void {
    this.#rowRefreshTimer.clear();
    if (this.#steps.released.aborted) return;
    this.#lost.abort(connectionEndedError(reason));
  }

  async #free(): Promise<void> {
    const session = this.#session;
    this.#session = undefined;
    this.#rowRefreshTimer.clear();
    if (session !== undefined) {
      try {
        await this.#sessions.release(session);
        this.#sessions.returnSession(session);
        this.#mayHaveReaderRow = false;
      } catch {
        await this.#sessions.abandon(session);
      }
    }
    await this.#sessions.confirmAbandonedEnded();
    // The reader row outlives a terminated session. The server has just confirmed the termination, so it is reachable
    // again. The row is only informational, so the release does not wait for the delete.
    if (this.#mayHaveReaderRow) void this.#context.primitive.readerTable?.remove(this.#sessions.target);
    this.#mayHaveReaderRow = false;
  }
}

function connectionEndedError(reason: unknown): LockBackendError {
  return new LockBackendError("the connection that held the lock has ended", { retryable: true, cause: reason });
}
