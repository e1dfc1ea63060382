import { type FencingToken, type Guarantees, type HolderStatus } from "@dlock/core";
import type {
  AdvisoryLockStatements,
  AdvisoryModeStatements,
} from "../../families/contract/statements/advisory-locks.js";
import { AdvisoryBatch } from "./advisory-batch.js";
import type { LockPrimitive, LockStep, TakenLock } from "./lock-primitive.js";
import type { LockSession } from "./lock-session.js";
import type { ReaderTable } from "./reader-table.js";
import type { TokenTable } from "./token-table.js";

/** A session-level advisory lock, which the server identifies by a number or a name. */
export class AdvisoryLock implements LockPrimitive {
  readonly sharesSessions = true;
  readonly modes: Guarantees["modes"];
  readonly downgrade: LockPrimitive["downgrade"];
  readonly held: string;
  readonly #statements: AdvisoryLockStatements;
  readonly #table: string;
  readonly #tokens: TokenTable;
  readonly readerTable: ReaderTable | undefined;
  readonly #batches = new WeakMap<LockSession, AdvisoryBatch>();

  /** `readers` is given only if the server supports shared advisory locks. */
  constructor(table: string, tokens: TokenTable, readers: ReaderTable | undefined) {
    this.#statements = tokens.family.advisoryLocks;
    this.held = this.#statements.held;
    this.#table = table;
    this.#tokens = tokens;
    this.readerTable = readers;
    this.modes = readers === undefined ? ["exclusive"] : ["exclusive", "shared"];
    const { downgrade } = this.#statements;
    if (downgrade !== undefined) {
      this.downgrade = async (step, token) => {
        await this.#addReader(step, token);
        try {
          await this.#isTaken(step, downgrade);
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

  async take(step: LockStep): Promise<TakenLock | undefined> {
    const batch = this.#batchFor(step);
    if (batch === undefined) return (await this.#isTaken(step, this.#inMode(step).take)) ? {} : undefined;
    try {
      const token = this.#tokens.countedIn(await batch.add(step, true), step.wanted.key);
      return token === undefined ? undefined : { token };
    } catch (error) {
      if (!this.#tokens.isLockTimeout(error)) throw error;
    }
    return this.#takeThenCount(step);
  }

  /** The fallback for when another session has locked the lease table. The advisory lock itself can still be tried. */
  async #takeThenCount(step: LockStep): Promise<TakenLock | undefined> {
    const { take, free } = this.#inMode(step);
    // The failed attempt may have acquired the lock. Release it first, or the session would hold it twice.
    await this.#tokens.runOn(step, free);
    if (!(await this.#isTaken(step, take))) return undefined;
    // Use another connection, because waiting for the table here would block the session's other locks.
    return { token: await this.#countBeside(step) };
  }

  async wait(step: LockStep): Promise<boolean> {
    try {
      return await this.#isTaken(step, this.#inMode(step).wait);
    } catch (error) {
      const { freeAll } = this.#statements;
      if (freeAll === undefined || !this.#tokens.isLockTimeout(error)) throw error;
      await this.#tokens.runOn(step, freeAll);
      return false;
    }
  }

  nextToken(step: LockStep): Promise<FencingToken> {
    // If the lease table is locked, a wait on a shared session would block that session's other locks too.
    const isAlone = step.wanted.mode === "exclusive" && !step.session.isShared;
    return isAlone ? this.#tokens.nextTokenOn(step) : this.#countBeside(step);
  }

  /** Issues the token on another connection, then verifies that the session is alive and so still holds the lock. */
  async #countBeside(step: LockStep): Promise<FencingToken> {
    const { session, wanted, deadline } = step;
    const token = await this.#tokens.nextToken(wanted, deadline);
    if (wanted.mode === "shared") await this.#addReader(step, token);
    await session.run("SELECT 1", [], deadline);
    return token;
  }

  async free(step: LockStep): Promise<void> {
    const batch = this.#batchFor(step);
    if (batch === undefined) await this.#tokens.runOn(step, this.#inMode(step).free);
    else await batch.add(step, false);
    if (step.wanted.mode === "shared") await this.readerTable?.remove(step.wanted);
    void this.#tokens.leases.released();
  }

  async readers(key: string, deadline: number): Promise<readonly HolderStatus[]> {
    const sql = this.#statements.readers?.(this.#table);
    if (!sql) return [];
    return (await this.readerTable?.show(sql, key, this.idOf(key), deadline)) ?? [];
  }

  async #addReader({ session, wanted, deadline }: LockStep, token: FencingToken): Promise<void> {
    const { id } = await session.opened(deadline);
    await this.readerTable?.add(wanted, token, deadline, id.backend);
  }

  /** Returns the session's batch, or `undefined` if this lock cannot be batched. */
  #batchFor({ session, wanted: { mode } }: LockStep): AdvisoryBatch | undefined {
    const { together } = this.#statements;
    if (together === undefined || mode === "shared") return undefined;
    let batch = this.#batches.get(session);
    if (batch === undefined) {
      batch = new AdvisoryBatch(this.#tokens, together.free, together.take(this.#table));
      this.#batches.set(session, batch);
    }
    return batch;
  }

  #inMode({ wanted: { mode } }: LockStep): AdvisoryModeStatements {
    const { exclusive, shared = exclusive } = this.#statements;
    return mode === "exclusive" ? exclusive : shared;
  }

  async #isTaken(step: LockStep, sql: string): Promise<boolean> {
    const [row] = (await this.#tokens.runOn(step, sql)).rows;
    return row?.["taken"] === "t" || Number(row?.["taken"]) === 1;
  }
}
