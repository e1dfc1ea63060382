import { type FencingToken, type Guarantees, type HolderStatus } from "@dlock/core";
import type { Reply, Row } from "../../families/contract/database.js";
import type { InsertMutex, LockRowStatements } from "../../families/contract/statements/lock-rows.js";
import { hasCode } from "../../families/transport/error-code.js";
import { type Sweep, SweepWait } from "../leases/sweep.js";
import type { LockPrimitive, LockStep, AcquiredLock, TokenStep } from "./lock-primitive.js";
import type { ReaderTable } from "./reader-table.js";
import { sweepLockRows } from "./row-sweep.js";
import { grantOf, type TokenTable } from "./token-table.js";

type RowAttempt = AcquiredLock & { readonly isLocked: boolean };

/**
 * A row lock held by an open transaction. A transaction cannot weaken a row lock, so there is no downgrade.
 *
 * On PostgreSQL a claim first takes the key's "turnstile", an advisory lock that stops readers from overtaking a
 * writer.
 */
export class RowLock implements LockPrimitive {
  readonly sharesSessions = false;
  readonly modes: Guarantees["modes"] = ["exclusive", "shared"];
  readonly heldQuery: string;
  readonly hasAdvisoryLock: boolean;
  readonly #rows: LockRowStatements;
  readonly #tokens: TokenTable;
  readonly readerTable: ReaderTable;
  readonly #sweep: Sweep;

  constructor(rows: LockRowStatements, tokens: TokenTable, readers: ReaderTable) {
    this.heldQuery = rows.held;
    this.hasAdvisoryLock = rows.turnstileOf !== undefined;
    this.#rows = rows;
    this.#tokens = tokens;
    this.readerTable = readers;
    this.#sweep = sweepLockRows(tokens, rows);
  }

  idOf(key: string): string {
    return this.#rows.turnstileOf?.(key) ?? key;
  }

  async tryAcquire(step: LockStep): Promise<AcquiredLock | undefined> {
    let sweepWait: SweepWait | undefined;
    for (;;) {
      const { isLocked, token, clock, lastToken } = await this.#tryLockRow(step);
      if (isLocked) return { token, clock, lastToken };
      // Keep the turnstile for the next try, or the first claims for a key could all make each other fail. Limit the
      // tries, because an application can lock the row without the turnstile too.
      const isLastTry = sweepWait?.isOver === true;
      const row = await this.#endFailedTry(step, token !== undefined && !isLastTry);
      if (row === undefined) {
        await this.#insert(step);
        continue;
      }
      const mayBeSwept = token !== undefined || Number(row["may_be_swept"]) === 1;
      if (isLastTry || !mayBeSwept) return undefined;
      sweepWait ??= new SweepWait(step);
      await sweepWait.pause();
    }
  }

  async wait(step: LockStep): Promise<AcquiredLock | undefined> {
    const { free } = this.#rows;
    try {
      const { isLocked, clock } = await this.#lockRow("wait", step);
      if (isLocked) return { clock };
    } catch (error) {
      if (!this.#tokens.isLockTimeout(error)) throw error;
      await this.#tokens.runAllOn(step, free);
      return undefined;
    }
    await this.#tokens.runAllOn(step, free);
    try {
      await this.#insert(step);
    } catch (error) {
      // After a failure the session may still hold the lock that serializes inserts, so it has to be ended.
      if (this.#rows.insertMutex !== undefined || !this.#tokens.isLockTimeout(error)) throw error;
    }
    return undefined;
  }

  /**
   * If the key's last token is still the one from before the grant, no later holder has a token yet, so the new one is
   * in order and needs no verification. A session that has ended meanwhile is like one that ends just after the grant.
   */
  async nextToken(step: TokenStep): Promise<FencingToken> {
    const { session, lastToken, deadline } = step;
    const token = lastToken === undefined ? undefined : await this.#tokens.nextUpTo(lastToken, step);
    if (token === undefined) return this.#nextVerifiedToken(step);
    // After a slow reply, the hold could start with little of its ttl, or on a session that is long gone.
    if (session.isInDoubt) await session.verify(deadline);
    return token;
  }

  /**
   * Verifies the lock after issuing the token. A claim whose session has died in between, or is on a former primary,
   * can still get a token, and must not be told that it holds the lock.
   */
  async #nextVerifiedToken(step: TokenStep): Promise<FencingToken> {
    const { session, target, deadline } = step;
    const verifyLock = () => session.verify(deadline);
    const token = await this.#tokens.nextToken(step, verifyLock);
    if (target.mode === "exclusive") {
      await verifyLock();
    } else {
      await this.readerTable.add(target, token, deadline);
      // The lock on its own row shows other sessions that this reader is alive.
      await this.#tokens.runAllOn(step, [this.readerTable.statements.lock, ...this.#rows.releaseSnapshot]);
    }
    return token;
  }

  async release(step: LockStep): Promise<void> {
    await this.#tokens.runAllOn(step, this.#rows.free);
    if (step.target.mode === "shared") await this.readerTable.remove(step.target);
    this.#tokens.leases.recordRelease();
    this.#sweep.recordUse();
  }

  listReaders(key: string, deadline: number): Promise<readonly HolderStatus[]> {
    return this.readerTable.list(this.readerTable.statements.locked, key, key, deadline);
  }

  /**
   * Tries to lock the row. If there is a turnstile, the session holds it from before the token is issued until the
   * release. A token in the result therefore means that the session has the turnstile.
   */
  async #tryLockRow(step: LockStep): Promise<RowAttempt> {
    const { begin, takeTurnstile, insertIfMissing, insertMutex, take, releaseSnapshot, free } = this.#rows;
    if (step.target.mode === "shared") return this.#lockRow("take", step);
    if (insertMutex !== undefined) return this.#insertAndLockRow(step, insertMutex);
    if (takeTurnstile === undefined) return this.#lockRow("take", step);
    // The token must be committed before the holder uses it, and a new row before other sessions wait for it.
    const statements = [
      ...begin,
      ...takeTurnstile,
      insertIfMissing,
      "COMMIT AND CHAIN",
      take.exclusive,
      ...releaseSnapshot,
    ];
    try {
      const replies = await this.#tokens.runAllOn(step, statements);
      const turnstileReply = replies[begin.length + takeTurnstile.length - 1];
      const token = this.#tokens.tokenFromResult(turnstileReply?.rows[0], step.target.key);
      return { isLocked: hasRow(replies[statements.indexOf(take.exclusive)]), token };
    } catch (error) {
      if (!this.#tokens.isLockTimeout(error)) throw error;
    }
    // Another session has locked the lease table, but the row can still be tried. First release the turnstile, which
    // the session may have acquired.
    await this.#tokens.runAllOn(step, free);
    return this.#lockRow("take", step);
  }

  /**
   * Inserts a missing row and locks it in one round trip. The token cannot be issued in the same one: its commit would
   * unlock the row for a moment, and the late token request of a session that got it then could hide this holder.
   */
  async #insertAndLockRow(step: LockStep, mutex: InsertMutex): Promise<RowAttempt> {
    try {
      const replies = await this.#tokens.runAllOn(stepFor(mutex, step), mutex.insertAndTake);
      const row = replies.at(-1)?.rows[0];
      if (row === undefined) return { isLocked: false };
      return { isLocked: true, ...grantOf(row), lastToken: lastTokenIn(replies[0]) };
    } catch (error) {
      if (!hasCode(error, this.#rows.insertConflicts)) throw error;
    }
    // An application transaction has inserted the row, or a table is locked. The row can still be tried.
    await this.#tokens.runAllOn(step, mutex.undo);
    return this.#lockRow("take", step);
  }

  /** Rolls back a failed try. Resolves with the result of `explain`, or with `undefined` if the row is missing. */
  async #endFailedTry(step: LockStep, keepsTurnstile: boolean): Promise<Row | undefined> {
    const { free, insertMutex } = this.#rows;
    const explain = this.#rows.explain[step.target.mode];
    if (insertMutex === undefined) {
      const [reply] = await this.#tokens.runAllOn(step, keepsTurnstile ? [explain, "ROLLBACK"] : [explain, ...free]);
      return reply?.rows[0];
    }
    const [reply] = await this.#tokens.runAllOn(step, [explain]);
    // For a missing row, entering the insert mutex ends the transaction, which saves a round trip.
    if (hasRow(reply)) await this.#tokens.runAllOn(step, free);
    return reply?.rows[0];
  }

  /** Locks the row without issuing a token. */
  async #lockRow(operation: "take" | "wait", step: LockStep): Promise<RowAttempt> {
    const { begin, [operation]: lock } = this.#rows;
    const row = (await this.#tokens.runAllOn(step, [...begin, lock[step.target.mode]])).at(-1)?.rows[0];
    return row === undefined ? { isLocked: false } : { isLocked: true, ...grantOf(row) };
  }

  /** Inserts the row in its own transaction, so that other sessions never wait for an uncommitted insert. */
  async #insert(step: LockStep): Promise<void> {
    const { insert, insertIfMissing, insertConflicts, insertMutex } = this.#rows;
    if (insertMutex === undefined) {
      await this.#tokens.runOn(step, insert);
      return;
    }
    const insertLock = stepFor(insertMutex, step);
    await this.#tokens.runOn(insertLock, insertMutex.acquire);
    // No `finally` is needed: after a failure the caller ends the session. It must, because the session still has
    // this insert lock, and is in autocommit mode, in which it could not keep a row locked.
    await this.#tokens.runOn(step, insertIfMissing).catch((error: unknown) => {
      // An application transaction may have inserted the row, because it does not take the insert lock.
      if (!hasCode(error, insertConflicts)) throw error;
    });
    await this.#tokens.runOn(insertLock, insertMutex.release);
  }
}

function stepFor(mutex: InsertMutex, step: LockStep): LockStep {
  return { ...step, target: { ...step.target, id: mutex.idOf(step.target.key) } };
}

/** Ignores a missing or damaged value. The writer then gets its token like a waiter, which reports any damage. */
function lastTokenIn(reply: Reply | undefined): bigint | undefined {
  const last = String(reply?.rows[0]?.["last"]);
  return /^\d+$/.test(last) ? BigInt(last) : undefined;
}

function hasRow(reply: Reply | undefined): boolean {
  return reply !== undefined && reply.rows.length > 0;
}
