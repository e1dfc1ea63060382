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
import { ClaimSessions, type ConnectionAccess } from "./claim-sessions.js";
import type { LockSession } from "./lock-session.js";
import { defaultDeadline } from "./token-table.js";

/** The sweep deletes token rows that have not been written for a day, so a holder rewrites its row twice a day. */
const rowKeptEvery = 12 * 60 * 60 * 1_000;

/** A claim for a lock that is held for as long as its connection is alive. */
export class ConnectionClaim implements SessionClaim {
  readonly ttl: number;
  revoked = false;
  readonly #access: ConnectionAccess;
  readonly #sessions: ClaimSessions;
  /** Undefined if the server cannot downgrade atomically. */
  readonly downgrade: SessionClaim["downgrade"];
  readonly #lost = new PlainSignal();
  readonly #steps = new ClaimSteps("the database");
  /** The session that holds the lock. */
  #session: LockSession | undefined;
  #token: FencingToken | undefined;
  #mayBeShown = false;
  /** The highest floor passed to `raise`. If it exceeds the token, `inspect` shows it instead of the token. */
  #floor: FencingToken = 0n;
  /** Periodically rewrites the token row, from which `inspect` reads the holder. */
  readonly #keepRow = new DeadlineTimer(() => this.#rowIsOld(), { background: true });

  constructor(access: ConnectionAccess, request: ClaimRequest, ttl: number) {
    const { key, id, owner, mode, join } = request;
    const { primitive } = access;
    this.ttl = ttl;
    this.#access = access;
    const wanted = { id: primitive.idOf(key), key, claim: id, owner, mode };
    this.#sessions = new ClaimSessions(access, wanted, join, ttl, this.#steps.released);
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

  tryAcquire(deadline: number): Promise<FencingToken | undefined> {
    return this.#steps.tryAcquire(
      deadline,
      () => this.#try(deadline),
      () => this.#undo(),
    );
  }

  async waitTurn(signal: Signal): Promise<void> {
    const { released } = this.#steps;
    if (signal.aborted || released.aborted) return;
    await withAnySignal([signal, released], async (over) => {
      try {
        await this.#steps.run(() => this.#wait(over));
      } catch (error) {
        if (!over.aborted) throw error;
      }
    });
  }

  renew(): Promise<boolean> {
    const token = this.#token;
    if (token !== undefined && !this.#steps.released.aborted) {
      for (const shown of this.#floor > token ? [token, this.#floor] : [token]) {
        this.#access.revocations.check(this.#sessions.wanted.key, shown, () => this.#revoke());
      }
    }
    return this.#beat();
  }

  async #beat(): Promise<boolean> {
    const isOver = () => this.#steps.released.aborted || this.#lost.aborted;
    if (isOver() || this.#token === undefined) return false;
    try {
      await this.#session?.beat();
    } catch (error) {
      if (!isOver()) throw error;
    }
    return !isOver();
  }

  async raise(floor: FencingToken): Promise<boolean> {
    if (!(await this.#beat())) return false;
    const { wanted } = this.#sessions;
    checkFloor(floor, wanted.key);
    if (floor > this.#floor) this.#floor = floor;
    await this.#access.tokens.raise(wanted, floor);
    return true;
  }

  release(): Promise<void> {
    return this.#steps.release(() => this.#free());
  }

  async #try(deadline: number): Promise<FencingToken | undefined> {
    if (this.#lost.aborted) throw ended(this.#lost.reason);
    if (this.#token !== undefined) {
      await this.#prove(deadline);
      return this.#token;
    }
    await this.#sessions.settleDoubts();
    // `waitTurn` has already acquired the lock.
    if (this.#session !== undefined) return this.#hold(this.#session, undefined, deadline);
    const taken = await this.#sessions.take(deadline);
    this.#session = taken?.session;
    return taken && this.#hold(taken.session, taken.token, deadline);
  }

  /**
   * Verifies the session with a heartbeat. It needs a deadline, because a heartbeat can take a whole ttl and `release`
   * would have to wait for it.
   */
  async #prove(deadline: number): Promise<void> {
    await withDeadline(async () => this.#session?.beat(), deadline, silent, { background: true });
  }

  /** Turns an acquired lock into a hold with a fencing token. `issuedToken` is set if the token came with the lock. */
  async #hold(session: LockSession, counted: FencingToken | undefined, deadline: number): Promise<FencingToken> {
    const { wanted } = this.#sessions;
    this.#mayBeShown ||= wanted.mode === "shared";
    try {
      const token = counted ?? (await this.#access.primitive.nextToken({ session, wanted, deadline }));
      if (session.certainUntil === Number.NEGATIVE_INFINITY) throw ended(undefined);
      session.enter(wanted.id, (reason) => this.#lose(reason));
      this.#token = token;
      this.#keepRow.set(monotonicNow() + rowKeptEvery);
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
    this.#keepRow.clear();
    if (session !== undefined) await this.#sessions.abandon(session);
  }

  async #wait(signal: Signal): Promise<void> {
    if (signal.aborted || this.#session !== undefined) return;
    await this.#sessions.settleDoubts();
    this.#session = await this.#sessions.wait(signal);
  }

  async #downgrade(): Promise<boolean> {
    if (!(await this.#beat())) return false;
    const { wanted } = this.#sessions;
    if (wanted.mode === "shared") return true;
    const [session, token] = [this.#session, this.#token];
    if (session === undefined || token === undefined) return false;
    this.#mayBeShown = true;
    await this.#access.primitive.downgrade?.({ session, wanted, deadline: defaultDeadline() }, token);
    this.#sessions.wanted = { ...wanted, mode: "shared" };
    return true;
  }

  #rowIsOld(): void {
    this.#keepRow.set(monotonicNow() + rowKeptEvery);
    // A failure is harmless: at worst, `inspect` misses the holder until the next refresh.
    this.#access.tokens.raise(this.#sessions.wanted, this.#token ?? 0n).catch(() => {});
  }

  #revoke(): void {
    if (this.#steps.released.aborted || this.#lost.aborted) return;
    this.revoked = true;
    this.#lost.abort(new LockBackendError("the hold was revoked", { retryable: true }));
  }

  #lose(reason: unknown): void {
    this.#keepRow.clear();
    if (this.#steps.released.aborted) return;
    this.#lost.abort(ended(reason));
  }

  async #free(): Promise<void> {
    const session = this.#session;
    this.#session = undefined;
    this.#keepRow.clear();
    if (session !== undefined) {
      try {
        await this.#sessions.free(session);
        this.#sessions.leave(session);
        this.#mayBeShown = false;
      } catch {
        await this.#sessions.abandon(session);
      }
    }
    await this.#sessions.settleDoubts();
    // The reader row outlives a terminated session. The server has just confirmed the termination, so it is reachable
    // again. The row is only informational, so the release does not wait for the delete.
    if (this.#mayBeShown) void this.#access.primitive.readerTable?.remove(this.#sessions.wanted);
    this.#mayBeShown = false;
  }
}

function silent(): LockBackendError {
  return new LockBackendError("the database did not answer in time", { retryable: true });
}

function ended(reason: unknown): LockBackendError {
  return new LockBackendError("the connection that held the lock has ended", { retryable: true, cause: reason });
}
