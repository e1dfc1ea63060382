import { type FencingToken, type Guarantees, type HolderStatus } from "@dlock/core";
import type {
  AdvisoryLockStatements,
  AdvisoryModeStatements,
  WaitWithTokenStatements,
} from "../../families/contract/statements/advisory-locks.js";
import { AdvisoryBatch } from "./advisory-batch.js";
import type { LockPrimitive, LockStep, AcquiredLock, TokenStep } from "./lock-primitive.js";
import type { LockSession } from "./lock-session.js";
import type { ReaderTable } from "./reader-table.js";
import { grantOf, type TokenTable } from "./token-table.js";

/** A session-level advisory lock, which the server identifies by a number or a name. */
export class AdvisoryLock implements LockPrimitive {
  readonly sharesSessions = true;
  readonly modes: Guarantees["modes"];
  readonly downgrade: LockPrimitive["downgrade"];
  readonly heldQuery: string;
  readonly hasAdvisoryLock = true;
  readonly #statements: AdvisoryLockStatements;
  readonly #takeWithToken: string | undefined;
  readonly #table: string;
  readonly #tokens: TokenTable;
  readonly readerTable: ReaderTable | undefined;
  readonly #batches = new WeakMap<LockSession, AdvisoryBatch>();

  /** `readers` is given only if the server supports shared advisory locks. */
  constructor(table: string, tokens: TokenTable, readers: ReaderTable | undefined) {
    this.#statements = tokens.family.advisoryLocks;
    this.heldQuery = this.#statements.held;
    this.#takeWithToken = this.#statements.takeWithToken?.(table);
    this.#table = table;
    this.#tokens = tokens;
    this.readerTable = readers;
    this.modes = readers === undefined ? ["exclusive"] : ["exclusive", "shared"];
    const { downgrade } = this.#statements;
    if (downgrade !== undefined) {
      this.downgrade = async (step, token) => {
        await this.#addReader(step, token);
        try {
          await this.#runAcquire(step, downgrade);
        } catch (error) {
          // The session may now hold either lock, and ending it is the only way to a known state.
          step.session.destroy();
          throw error;
        }
      };
    }
  }

  idOf(key: string): string {
    return this.#statements.idOf(this.#table, key);
  }

  async tryAcquire(step: LockStep): Promise<AcquiredLock | undefined> {
    const acquiring = this.#acquireWithToken(step);
    if (acquiring === undefined) return this.#runAcquire(step, this.#statementsFor(step).take);
    try {
      return await acquiring;
    } catch (error) {
      if (!this.#tokens.isLockTimeout(error)) throw error;
    }
    return this.#acquireThenIssueToken(step);
  }

  /** Tries the lock and issues its token in one round trip. Returns `undefined` if this step cannot combine the two. */
  #acquireWithToken(step: LockStep): Promise<AcquiredLock | undefined> | undefined {
    const batch = this.#batchFor(step);
    if (batch !== undefined) {
      return batch.add(step, true).then((row) => {
        const token = this.#tokens.tokenFromResult(row, step.target.key);
        return token === undefined ? undefined : { token };
      });
    }
    // This statement can wait for seconds, which would block the heartbeats of a shared session.
    if (this.#takeWithToken === undefined || step.session.isShared) return undefined;
    const replies = this.#tokens.runAllOn(step, [this.#takeWithToken]);
    // If the insert ID is 0, `nextToken` finds out whether the row is corrupt or a trigger has cleared the ID.
    return replies.then(([reply]) => (reply?.affected ? { token: reply.insertId || undefined } : undefined));
  }

  /** The fallback for when another session has locked the lease table. The advisory lock itself can still be tried. */
  async #acquireThenIssueToken(step: LockStep): Promise<AcquiredLock | undefined> {
    const { take, free } = this.#statementsFor(step);
    // The failed attempt may have acquired the lock. Release it first, or the session would hold it twice.
    await this.#tokens.runOn(step, free);
    const acquired = await this.#runAcquire(step, take);
    if (acquired === undefined) return undefined;
    // Use another connection, because waiting for the table here would block the session's other locks.
    return { token: await this.#issueTokenSeparately({ ...step, clock: acquired.clock }) };
  }

  async wait(step: LockStep): Promise<AcquiredLock | undefined> {
    const { dialect } = await step.session.opened(step.deadline);
    const withToken = this.#statements.waitWithToken?.(this.#table, dialect);
    if (withToken !== undefined && step.target.mode === "exclusive") {
      return this.#waitWithToken(step, withToken);
    }
    try {
      return await this.#runAcquire(step, this.#statementsFor(step).wait);
    } catch (error) {
      const { freeAll } = this.#statements;
      if (freeAll === undefined || !this.#tokens.isLockTimeout(error)) throw error;
      await this.#tokens.runOn(step, freeAll);
      return undefined;
    }
  }

  /** If the lock comes without a token, `nextToken` waits for the table or reports what is wrong with the row. */
  async #waitWithToken(step: LockStep, { wait, recover }: WaitWithTokenStatements): Promise<AcquiredLock | undefined> {
    try {
      const row = (await this.#tokens.runAllOn(step, wait)).at(-1)?.rows[0];
      return { token: row && this.#tokens.leases.tokenIn(row["token"], step.target.key) };
    } catch (error) {
      if (!this.#tokens.isLockTimeout(error)) throw error;
    }
    const row = (await this.#tokens.runAllOn(step, recover)).at(-1)?.rows[0];
    return row?.["taken"] === "t" ? {} : undefined;
  }

  nextToken(step: TokenStep): Promise<FencingToken> {
    // If the lease table is locked, a wait on a shared session would block that session's other locks too.
    const isAlone = step.target.mode === "exclusive" && !step.session.isShared;
    return isAlone ? this.#tokens.nextTokenOn(step) : this.#issueTokenSeparately(step);
  }

  /** Issues the token on another connection, then verifies that the session still holds the lock on the primary. */
  async #issueTokenSeparately(step: TokenStep): Promise<FencingToken> {
    const { session, target, deadline } = step;
    const verifyLock = () => session.verify(deadline);
    const token = await this.#tokens.nextToken(step, verifyLock);
    if (target.mode === "shared") await this.#addReader(step, token);
    await verifyLock();
    return token;
  }

  async release(step: LockStep): Promise<void> {
    const batch = this.#batchFor(step);
    if (batch === undefined) await this.#tokens.runOn(step, this.#statementsFor(step).free);
    else await batch.add(step, false);
    if (step.target.mode === "shared") await this.readerTable?.remove(step.target);
    this.#tokens.leases.recordRelease();
  }

  async listReaders(key: string, deadline: number): Promise<readonly HolderStatus[]> {
    const sql = this.#statements.readers?.(this.#table);
    if (!sql) return [];
    return (await this.readerTable?.list(sql, key, this.idOf(key), deadline)) ?? [];
  }

  async #addReader({ session, target, deadline }: LockStep, token: FencingToken): Promise<void> {
    const { id } = await session.opened(deadline);
    await this.readerTable?.add(target, token, deadline, id.backend);
  }

  /** Returns the session's batch, or `undefined` if this lock cannot be batched. */
  #batchFor({ session, target: { mode } }: LockStep): AdvisoryBatch | undefined {
    const statements = this.#statements.batch;
    if (statements === undefined || mode === "shared") return undefined;
    let batch = this.#batches.get(session);
    if (batch === undefined) {
      batch = new AdvisoryBatch(this.#tokens, statements.free, statements.take(this.#table));
      this.#batches.set(session, batch);
    }
    return batch;
  }

  #statementsFor({ target: { mode } }: LockStep): AdvisoryModeStatements {
    const { exclusive, shared = exclusive } = this.#statements;
    return mode === "exclusive" ? exclusive : shared;
  }

  async #runAcquire(step: LockStep, sql: string): Promise<AcquiredLock | undefined> {
    const [row] = (await this.#tokens.runOn(step, sql)).rows;
    if (row === undefined) return undefined;
    const isTaken = row["taken"] === "t" || Number(row["taken"]) === 1;
    return isTaken ? grantOf(row) : undefined;
  }
}
