import { type FencingToken, type HolderStatus, LockBackendError, type LockStatus } from "@dlock/core";
import { checkKey, type InspectOptions, keepProcessAlive, listLocks, tokenTime } from "@dlock/core/adapter";
import type { Row } from "../../families/contract/database.js";
import { advisoryLockId } from "../../families/postgres/statements/advisory-locks.js";
import { heldIds, holdersQuery } from "../../families/postgres/statements/numeric-locks.js";
import { textOf } from "../../families/tables/stored-key.js";
import type { SqlProvider, StrategyParts } from "../strategy/sql-provider.js";
import { ConnectionProvider } from "./connection-provider.js";
import { numericLockId } from "./numeric-key.js";
import { NumericLock } from "./numeric-lock.js";
import { defaultDeadline, TokenTable } from "./token-table.js";
import { markRaisedTokens } from "../strategy/raised-tokens.js";

/** The token that `inspect` shows for a holder that has none. */
const noToken = 0n;

/** Creates the provider for the `advisory` strategy on PostgreSQL with `keys: "numeric"`. */
export function openNumeric(parts: StrategyParts): SqlProvider {
  const { connector, location, table } = parts;
  const tokens = new TokenTable(connector, location, [connector.source.family.readers(table)]);
  return new NumericProvider(parts, tokens, new NumericLock(table, tokens));
}

/** Shares its locks with code that leaves no trace in dlock's tables, so it finds the holders in `pg_locks`. */
class NumericProvider extends ConnectionProvider {
  readonly #table: string;
  readonly #tokens: TokenTable;

  constructor(parts: StrategyParts, tokens: TokenTable, lock: NumericLock) {
    super(parts, tokens, lock);
    this.#table = parts.table;
    this.#tokens = tokens;
  }

  override async inspect(key: string, options?: InspectOptions): Promise<LockStatus> {
    const bindings = { id: numericLockId(this.#table, checkKey(key)), key };
    const { rows } = await keepProcessAlive(this.#tokens.query(holdersQuery(this.#table), bindings, defaultDeadline()));
    return markRaisedTokens({ key, holders: rows.map((row) => this.#holderOf(row, key)), waiters: [] }, options);
  }

  override list(pattern: string): AsyncIterable<LockStatus> {
    return listLocks(this.#heldKeys(), pattern, (key) => this.inspect(key));
  }

  override async revoke(key: string, fencingToken: FencingToken): Promise<void> {
    if (fencingToken !== noToken) return super.revoke(key, fencingToken);
    const { holders } = await this.inspect(key);
    const holder = holders.find((each) => each.fencingToken === noToken);
    if (holder === undefined) return;
    const message = `"${key}" is held by ${holder.owner}, through plain SQL or in a transaction, which would not notice a forced release. Stop that process, or end its session with pg_terminate_backend().`;
    throw new LockBackendError(message, { key, noEffect: true });
  }

  /** Omits the IDs that are hashes of dlock's own keys, such as the mark of a job, which mean nothing as numbers. */
  async *#heldKeys(): AsyncGenerator<readonly string[], void> {
    const { rows } = await this.#tokens.query(heldIds, {}, defaultDeadline());
    const ids = new Set(rows.map(({ id }) => textOf(id)));
    for await (const keys of this.#tokens.leases.keys(() => ({ deadline: defaultDeadline() }), true)) {
      for (const key of keys) ids.delete(advisoryLockId(this.#table, key));
    }
    yield [...ids];
  }

  #holderOf(row: Row, key: string): HolderStatus {
    const mode = row["mode"] === "shared" ? "shared" : "exclusive";
    if (row["token"] === null) {
      const owner = row["pid"] === null ? "a prepared transaction" : `PostgreSQL session ${textOf(row["pid"])}`;
      return { owner, mode, fencingToken: noToken };
    }
    const fencingToken = this.#tokens.leases.tokenIn(row["token"], key);
    return { owner: textOf(row["owner"]), mode, fencingToken, since: tokenTime(fencingToken) };
  }
}
