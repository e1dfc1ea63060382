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

/** An advisory lock of a session, which the server knows by a number or a name. */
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

  /** `readers`: where the server has shared locks. */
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
          // Nobody knows which of the two locks the session has now.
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

  /** For while somebody keeps the table of leases: whether the lock is free can be told all the same. */
  async #takeThenCount(step: LockStep): Promise<TakenLock | undefined> {
    const { take, free } = this.#inMode(step);
    // The session may have it from the attempt that failed, and would have it twice.
    await this.#tokens.runOn(step, free);
    if (!(await this.#isTaken(step, take))) return undefined;
    // Not on this session, where the other locks that live by it would wait too.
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
    // Somebody may keep the table of leases: the other locks that live by this session would wait too.
    const isAlone = step.wanted.mode === "exclusive" && !step.session.isShared;
    return isAlone ? this.#tokens.nextTokenOn(step) : this.#countBeside(step);
  }

  /** Counts the token on another connection, and proves that the session still has the lock. */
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
    return (sql && (await this.readerTable?.show(sql, key, this.idOf(key), deadline))) || [];
  }

  async #addReader({ session, wanted, deadline }: LockStep, token: FencingToken): Promise<void> {
    const { id } = await session.opened(deadline);
    await this.readerTable?.add(wanted, token, deadline, id.backend);
  }

  /** Returns the batch of the session, if the lock can be taken and freed together with others. */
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
