import type { FencingToken } from "@dlock/core";
import type { Reply } from "../../families/contract/database.js";
import { insertConflicts, type MysqlLockRows } from "../../families/mysql/statements/lock-rows.js";
import { hasCode } from "../../families/transport/error-code.js";
import { SweepWait } from "../leases/sweep.js";
import type { AcquiredLock, LockPrimitive, LockStep, TokenStep } from "./lock-primitive.js";
import { RowLock } from "./row-lock.js";
import { grantOf } from "./token-table.js";

/**
 * On MySQL and MariaDB a claim inserts a missing row under a mutex. Without it, the insert would block if another
 * session had inserted and locked the same row in the meantime.
 */
export class MysqlRowLock extends RowLock<MysqlLockRows> implements LockPrimitive {
  readonly hasAdvisoryLock = false;

  idOf(key: string): string {
    return key;
  }

  async tryAcquire(step: LockStep): Promise<AcquiredLock | undefined> {
    const { explain, free, take } = this.rows;
    const { mode } = step.target;
    let sweepWait: SweepWait | undefined;
    for (;;) {
      const acquired = await (mode === "shared" ? this.lockRow("take", step) : this.#insertAndLockRow(step));
      if (acquired !== undefined) return acquired;
      const isLastTry = sweepWait?.isOver === true;
      const row = (await this.tokens.runAllOn(step, [explain[mode]]))[0]?.rows[0];
      if (row === undefined) {
        // This needs no rollback, because entering the insert mutex ends the transaction.
        await this.insertMissingRow(step);
        continue;
      }
      const mayBeSwept = Number(row["may_be_swept"]) === 1;
      if (mode === "shared" && !mayBeSwept) {
        // Another reader may have inserted the row since the try missed it. Only a second miss shows a writer.
        const granted = (await this.tokens.runAllOn(step, [...free, take.shared])).at(-1)?.rows[0];
        if (granted !== undefined) return grantOf(granted);
      }
      await this.tokens.runAllOn(step, free);
      if (isLastTry || !mayBeSwept) return undefined;
      sweepWait ??= new SweepWait(step);
      await sweepWait.pause();
    }
  }

  /**
   * Inserts a missing row and locks it in one round trip. The token cannot be issued in the same one: its commit would
   * unlock the row for a moment, and the late token request of a session that got it then could hide this holder.
   */
  async #insertAndLockRow(step: LockStep): Promise<AcquiredLock | undefined> {
    const { insertAndTake, undo } = this.rows.insertMutex;
    try {
      const replies = await this.tokens.runAllOn(this.#mutexStep(step), insertAndTake);
      const row = replies.at(-1)?.rows[0];
      return row === undefined ? undefined : { ...grantOf(row), lastToken: lastTokenIn(replies[0]) };
    } catch (error) {
      if (!hasCode(error, insertConflicts)) throw error;
    }
    // An application transaction has inserted the row, or a table is locked. The row can still be tried.
    await this.tokens.runAllOn(step, undo);
    return this.lockRow("take", step);
  }

  /**
   * If the key's last token is still the one from before the grant, no later holder has a token yet, so the new one is
   * in order and needs no verification. A session that has ended meanwhile is like one that ends just after the grant.
   */
  override async nextToken(step: TokenStep): Promise<FencingToken> {
    const { session, lastToken, deadline } = step;
    const token = lastToken === undefined ? undefined : await this.tokens.nextUpTo(lastToken, step);
    if (token === undefined) return super.nextToken(step);
    // After a slow reply, the hold could start with little of its ttl, or on a session that is long gone.
    if (session.isInDoubt) await session.verify(deadline);
    return token;
  }

  protected async insertMissingRow(step: LockStep): Promise<void> {
    const { insertIfMissing, insertMutex } = this.rows;
    const mutexStep = this.#mutexStep(step);
    await this.tokens.runOn(mutexStep, insertMutex.acquire);
    // No `finally` is needed: after a failure the caller ends the session. It must, because the session still has
    // this insert lock, and is in autocommit mode, in which it could not keep a row locked.
    await this.tokens.runOn(step, insertIfMissing).catch((error: unknown) => {
      // An application transaction may have inserted the row, because it does not take the insert lock.
      if (!hasCode(error, insertConflicts)) throw error;
    });
    await this.tokens.runOn(mutexStep, insertMutex.release);
  }

  #mutexStep(step: LockStep): LockStep {
    return { ...step, target: { ...step.target, id: this.rows.insertMutex.idOf(step.target.key) } };
  }
}

/** Ignores a missing or damaged value. The writer then gets its token like a waiter, which reports any damage. */
function lastTokenIn(reply: Reply | undefined): bigint | undefined {
  const last = String(reply?.rows[0]?.["last"]);
  return /^\d+$/.test(last) ? BigInt(last) : undefined;
}
