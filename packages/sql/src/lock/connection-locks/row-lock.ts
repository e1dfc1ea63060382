import { type FencingToken, type Guarantees, type HolderStatus } from "@dlock/core";
import type { Reply } from "../../families/contract/database.js";
import type { LockRowStatements } from "../../families/contract/statements/lock-rows.js";
import { hasCode } from "../../families/transport/error-code.js";
import { textOf } from "../leases/column-text.js";
import type { LockPrimitive, LockStep, TakenLock } from "./lock-primitive.js";
import type { ReaderTable } from "./reader-table.js";
import { defaultDeadline, type TokenTable } from "./token-table.js";

/** Releases between two sweeps, each of which searches the whole table of rows. */
const sweepEvery = 512;

/** A row that an open transaction has locked, which cannot give back a part of its lock: there is no downgrade. */
export class RowLock implements LockPrimitive {
  readonly sharesSessions = false;
  readonly modes: Guarantees["modes"] = ["exclusive", "shared"];
  readonly held: string;
  readonly #rows: LockRowStatements;
  readonly #tokens: TokenTable;
  readonly readerTable: ReaderTable;
  #taken = 0;

  constructor(rows: LockRowStatements, tokens: TokenTable, readers: ReaderTable) {
    this.held = rows.held;
    this.#rows = rows;
    this.#tokens = tokens;
    this.readerTable = readers;
  }

  idOf(key: string): string {
    return this.#rows.gateOf?.(key) ?? key;
  }

  async take(step: LockStep): Promise<TakenLock | undefined> {
    const { look, free } = this.#rows;
    for (let tries = 1; ; tries++) {
      const { isLocked, token } = await this.#lockNow(step);
      if (isLocked) return { token };
      // Who has the gate keeps it until there is a row: else all who come first could refuse each other. Others may lock a row past the gate.
      const keepsGate = token !== undefined && tries < 3;
      const [row] = await this.#tokens.runAllOn(step, keepsGate ? [look, "ROLLBACK"] : [look, ...free]);
      if (!hasRow(row)) await this.#insert(step);
      else if (!keepsGate) return undefined;
    }
  }

  async wait(step: LockStep): Promise<boolean> {
    const { free } = this.#rows;
    try {
      if (await this.#takes("wait", step)) return true;
    } catch (error) {
      if (!this.#tokens.isLockTimeout(error)) throw error;
      await this.#tokens.runAllOn(step, free);
      return false;
    }
    await this.#tokens.runAllOn(step, free);
    try {
      await this.#insert(step);
    } catch (error) {
      // A session that has entered `alone` has to end.
      if (this.#rows.alone !== undefined || !this.#tokens.isLockTimeout(error)) throw error;
    }
    return false;
  }

  /** The proof comes last: a holder that died in between gets a token larger than that of the next holder, and must not have been one. */
  async nextToken(step: LockStep): Promise<FencingToken> {
    const { session, wanted, deadline } = step;
    const token = await this.#tokens.nextToken(wanted, deadline);
    if (wanted.mode === "exclusive") await session.run("SELECT 1", [], deadline);
    else {
      await this.readerTable.add(wanted, token, deadline);
      // Shows to others that this reader lives.
      await this.#tokens.runAllOn(step, [this.readerTable.statements.lock, ...this.#rows.forget]);
    }
    return token;
  }

  async free(step: LockStep): Promise<void> {
    await this.#tokens.runAllOn(step, this.#rows.free);
    if (step.wanted.mode === "shared") await this.readerTable.remove(step.wanted);
    void this.#tokens.leases.released();
    if (++this.#taken % sweepEvery === 0) void this.#sweep();
  }

  readers(key: string, deadline: number): Promise<readonly HolderStatus[]> {
    return this.readerTable.show(this.readerTable.statements.locked, key, key, deadline);
  }

  /** Where there is a gate, the session keeps it from before the token is counted until the end of the hold. A token says that it has the gate. */
  async #lockNow(step: LockStep): Promise<TakenLock & { readonly isLocked: boolean }> {
    const { begin, takeGate, take, forget, free } = this.#rows;
    if (takeGate === undefined || step.wanted.mode === "shared") return { isLocked: await this.#takes("take", step) };
    // A token has to be committed before anybody works with it.
    const statements = [begin, ...takeGate, "COMMIT AND CHAIN", take.exclusive, ...forget];
    try {
      const replies = await this.#tokens.runAllOn(step, statements);
      const token = this.#tokens.countedIn(replies[takeGate.length]?.rows[0], step.wanted.key);
      return { isLocked: hasRow(replies[statements.indexOf(take.exclusive)]), token };
    } catch (error) {
      if (!this.#tokens.isLockTimeout(error)) throw error;
    }
    // Somebody keeps the table of leases: whether the row is free can be told all the same. The session may have got the gate.
    await this.#tokens.runAllOn(step, free);
    return { isLocked: await this.#takes("take", step) };
  }

  /** Locks the row, for a token that is yet to be counted. */
  async #takes(how: "take" | "wait", step: LockStep): Promise<boolean> {
    const { begin, [how]: lock } = this.#rows;
    return hasRow((await this.#tokens.runAllOn(step, [begin, lock[step.wanted.mode]])).at(-1));
  }

  /** Inserts the row in a transaction of its own: nobody ever waits for a row whose inserter has not committed. */
  async #insert(step: LockStep): Promise<void> {
    const { insert, inserted, alone, look } = this.#rows;
    if (alone === undefined) return void (await this.#tokens.runOn(step, insert));
    const gate = { ...step, wanted: { ...step.wanted, id: alone.idOf(step.wanted.key) } };
    await this.#tokens.runOn(gate, alone.enter);
    // If something fails in here the session is ended, and what was entered with it.
    if (!hasRow(await this.#tokens.runOn(step, look))) {
      await this.#tokens.runOn(step, insert).catch((error: unknown) => {
        // A transaction of the application does not enter.
        if (!hasCode(error, inserted)) throw error;
      });
    }
    await this.#tokens.runOn(gate, alone.leave);
  }

  /** Deletes rows that no token is counted for any more: nothing depends on it. A row that is locked is left alone. */
  async #sweep(): Promise<void> {
    try {
      const { rows } = await this.#tokens.query(this.#rows.idle, {}, defaultDeadline());
      const keys = rows.map(({ key }) => textOf(key));
      if (keys.length > 0) await this.#tokens.query(this.#rows.remove, { keys }, defaultDeadline());
    } catch {
      // The next one will.
    }
  }
}

function hasRow(reply: Reply | undefined): boolean {
  return reply !== undefined && reply.rows.length > 0;
}
