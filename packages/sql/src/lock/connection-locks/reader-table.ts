import { type FencingToken, type HolderStatus } from "@dlock/core";
import { monotonicNow, tokenTime } from "@dlock/core/adapter";
import type { ReaderStatements } from "../../families/contract/statements/readers.js";
import { tokenIn } from "../../families/tables/corrupt-row.js";
import { storedKey } from "../../families/tables/stored-key.js";
import type { WantedLock } from "./lock-primitive.js";
import { bindingsOf, type TokenTable } from "./token-table.js";

/** Readers that leave between two sweeps, each of which searches the whole table. */
const sweepEvery = 512;

/**
 * The table that shows people who reads: nothing depends on it. Rows of readers that died stay for a day or more; whoever shows
 * them has to know which of them live.
 */
export class ReaderTable {
  readonly statements: ReaderStatements;
  readonly #tokens: TokenTable;
  #left = 0;

  constructor(tokens: TokenTable, statements: ReaderStatements) {
    this.#tokens = tokens;
    this.statements = statements;
  }

  /** Adds a reader with its token. `backend`: PostgreSQL's number of the session. */
  async add(wanted: WantedLock, token: FencingToken, deadline: number, backend = "0"): Promise<void> {
    const bindings = { ...bindingsOf(wanted), token: String(token), backend };
    await this.#tokens.query(this.statements.add, bindings, deadline);
  }

  /** Deletes a reader. Never rejects. */
  async remove(wanted: WantedLock): Promise<void> {
    try {
      const deadline = monotonicNow() + 1_000;
      await this.#tokens.query(this.statements.remove, bindingsOf(wanted), deadline);
      if (++this.#left % sweepEvery === 0) await this.#tokens.query(this.statements.sweep, {}, deadline);
    } catch {
      // Another sweep will.
    }
  }

  /** Resolves with the readers of a key that `sql` finds. `id`: the lock as the server knows it. */
  async show(sql: string, key: string, id: string, deadline: number): Promise<readonly HolderStatus[]> {
    const { rows } = await this.#tokens.query(sql, { key: storedKey(key), id }, deadline);
    return rows.map(({ owner, token }) => {
      const fencingToken = tokenIn(String(token), this.statements.name, key, "holderToken");
      return { owner: String(owner), mode: "shared", fencingToken, since: tokenTime(fencingToken) };
    });
  }
}
