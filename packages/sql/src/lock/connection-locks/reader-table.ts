import { type FencingToken, type HolderStatus } from "@dlock/core";
import { monotonicNow, tokenTime } from "@dlock/core/adapter";
import type { ReaderStatements } from "../../families/contract/statements/readers.js";
import { parseToken } from "../../families/tables/corrupt-row.js";
import { storedKey } from "../../families/tables/stored-key.js";
import type { LockTarget } from "./lock-primitive.js";
import { bindingsOf, type TokenTable } from "./token-table.js";
import { Sweep } from "../leases/sweep.js";

/** The number of reader releases between sweeps. A sweep scans the whole table. */
const sweepEvery = 512;

/**
 * The table from which `inspect` lists shared holders. Locking does not depend on it. The rows of crashed readers stay
 * for a day or more, so a query that lists readers must filter out the dead ones.
 */
export class ReaderTable {
  readonly statements: ReaderStatements;
  readonly #tokens: TokenTable;
  readonly #sweep: Sweep;

  constructor(tokens: TokenTable, statements: ReaderStatements) {
    this.#tokens = tokens;
    this.statements = statements;
    const { table } = tokens.leases;
    this.#sweep = new Sweep(sweepEvery, {
      deleteBatch: async () => (await table.querySweep(statements.sweep)).affected,
    });
    table.sweepAlso({ sweep: this.#sweep });
  }

  /** Records a reader and its token. On PostgreSQL, `backend` is the process ID of the reader's session. */
  async add(target: LockTarget, token: FencingToken, deadline: number, backend = "0"): Promise<void> {
    const bindings = { ...bindingsOf(target), token: String(token), backend };
    await this.#tokens.query(this.statements.add, bindings, deadline);
  }

  /** Deletes a reader's row. Never rejects. */
  async remove(target: LockTarget): Promise<void> {
    try {
      const deadline = monotonicNow() + 1_000;
      await this.#tokens.query(this.statements.remove, bindingsOf(target), deadline);
      this.#sweep.recordUse();
    } catch {
      // A later sweep deletes the row.
    }
  }

  /** Lists the readers of a key with the query `sql`. `id` is the server's identifier for the lock. */
  async list(sql: string, key: string, id: string, deadline: number): Promise<readonly HolderStatus[]> {
    const { rows } = await this.#tokens.query(sql, { key: storedKey(key), id }, deadline);
    return rows.map(({ owner, token }) => {
      const fencingToken = parseToken(String(token), this.statements.name, key, "holderToken");
      return { owner: String(owner), mode: "shared", fencingToken, since: tokenTime(fencingToken) };
    });
  }
}
