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

/** ms. Rows that nobody has written for a day are tidied away. */
const rowKeptEvery = 12 * 60 * 60 * 1_000;

/** A claim for a lock that lives by a connection. */
export class ConnectionClaim implements SessionClaim {
  readonly ttl: number;
  revoked = false;
  readonly #access: ConnectionAccess;
  readonly #sessions: ClaimSessions;
  /** Left out where the server cannot do it in one step. */
  readonly downgrade: SessionClaim["downgrade"];
  readonly #lost = new PlainSignal();
  readonly #steps = new ClaimSteps("the database");
  /** The session that has the lock. */
  #session: LockSession | undefined;
  #token: FencingToken | undefined;
  /** The table of readers may have a row of this claim. */
  #mayBeShown = false;
  /** The largest floor. If it is above the token, `inspect` shows it in place of that. */
  #floor: FencingToken = 0n;
  /** Writes the row of the token again, by which `inspect` knows the holder. */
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
    // The wait has taken the lock.
    if (this.#session !== undefined) return this.#hold(this.#session, undefined, deadline);
    const taken = await this.#sessions.take(deadline);
    this.#session = taken?.session;
    return taken && this.#hold(taken.session, taken.token, deadline);
  }

  /** A release must not have to wait for a heartbeat, which may take as long as the hold is certain. */
  async #prove(deadline: number): Promise<void> {
    await withDeadline(async () => this.#session?.beat(), deadline, silent, { background: true });
  }

  /** The lock is taken; makes it a hold with a token. `counted`: the token, if it came with the lock. */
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

  /** Gives up a lock of which the holder has not heard. */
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
    // If it fails, only `inspect` may miss the holder, until the next time.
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
    // The row outlives a session that has ended. The server has just confirmed that end, so it answers again. Nothing depends on the row, so nobody waits.
    if (this.#mayBeShown) void this.#access.primitive.readerTable?.remove(this.#sessions.wanted);
    this.#mayBeShown = false;
  }
}

function silent(): LockBackendError {
  return new LockBackendError("the database did not answer in time", { retryable: true });
}

function ended(reason: unknown): LockBackendError {
  return new LockBackendError("the connection that the lock lived by has ended", { retryable: true, cause: reason });
}
