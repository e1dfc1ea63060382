import { LockBackendError, LockConfigError } from "@dlock/core";
import { strategyNames } from "../contract/strategy.js";
import type { TransactionFamily } from "../contract/transaction-family.js";
import { storedKey } from "../tables/stored-key.js";
import { hasCode } from "../transport/error-code.js";
import { policyFor } from "./missing-grant.js";
import { checkPostgresSchema, quoteWithDoubleQuotes } from "./names.js";
import { postgresOwnLease, postgresOwnNumber, postgresOwnRow } from "./statements/own-locks.js";

/** The role of the transaction, and its rights to the table. */
interface Right {
  readonly role: string;
  /** `on`: the transaction may only read. */
  readonly reads: string;
  /** true or `t`, by the parsers of the application. */
  readonly may: unknown;
  /** Row-level security hides every row. */
  readonly hidden: unknown;
  readonly encoding: string;
}

/** An answer of `pg`, or of PGlite, which counts only what was written. */
interface Result {
  readonly rows: readonly unknown[];
  readonly rowCount?: number | null | undefined;
  readonly affectedRows?: number | undefined;
}

/** An answer of postgres.js. */
interface Rows extends Array<unknown> {
  readonly count?: number | null | undefined;
}

const isTrue = (said: unknown) => said === true || said === "t";

/** Transactions of PostgreSQL. */
export const postgresTransactions: TransactionFamily = {
  strategies: strategyNames,
  checkSchema: checkPostgresSchema,
  stored: storedKey,
  empty: "''",
  quote: quoteWithDoubleQuotes,
  answerOf(response) {
    if (Array.isArray(response)) return { rows: response, affected: (response as Rows).count ?? response.length };
    const { rows, rowCount, affectedRows } = response as Result;
    return { rows, affected: rowCount ?? (rows.length > 0 ? rows.length : (affectedRows ?? 0)) };
  },
  heartbeat: "SHOW transaction_isolation",
  isBehindSnapshot(error) {
    // With the same code, a serializable transaction has to be repeated since others have read what it wrote.
    const { message, cause } = error as Error & { readonly cause?: { readonly file?: unknown } };
    // Prisma tells the message only.
    const isConflict = cause?.file === "predicate.c" || message.includes("read/write dependencies");
    return hasCode(error, ["40001"]) && !isConflict;
  },
  // Not as a column: Prisma does not read the type void.
  notify: "SELECT 1 FROM pg_catalog.pg_notify(?, ?)",
  async checkRights(run, schema, table, key) {
    const sql = `SELECT CAST(current_user AS pg_catalog.text) AS role, pg_catalog.current_setting('transaction_read_only') AS reads,
  pg_catalog.has_schema_privilege(space.oid, 'USAGE') AND pg_catalog.has_table_privilege(class.oid, 'SELECT')
    AND pg_catalog.has_table_privilege(class.oid, 'UPDATE') AS may,
  pg_catalog.row_security_active(class.oid) AND NOT EXISTS (SELECT 1 FROM pg_catalog.pg_policy, pg_catalog.unnest(polroles) AS member
    WHERE polrelid = class.oid AND (member = 0 OR pg_catalog.pg_has_role(member, 'USAGE'))) AS hidden,
  CAST(pg_catalog.pg_encoding_to_char(pg_catalog.pg_char_to_encoding(pg_catalog.current_setting('client_encoding'))) AS pg_catalog.text) AS encoding
FROM pg_catalog.pg_class AS class JOIN pg_catalog.pg_namespace AS space ON space.oid = class.relnamespace
WHERE space.nspname = ? AND class.relname = ?`;
    const [right] = (await run(sql, [schema, table])).rows as readonly Right[];
    if (right?.reads === "on") throw new LockConfigError("trx", "read only", "a transaction that may write");
    const where = `${schema}.${table}`;
    if (right === undefined) {
      throw new LockBackendError(`${where} is not there any more`, { retryable: true, noEffect: true });
    }
    if (!["UTF8", "SQL_ASCII"].includes(right.encoding) && Buffer.byteLength(key) > key.length) {
      throw new LockConfigError(
        "trx",
        `client_encoding ${right.encoding}`,
        "a session in UTF8, as the driver sends it",
      );
    }
    if (isTrue(right.may) && isTrue(right.hidden)) {
      throw new LockConfigError(
        "trx",
        `role ${right.role}`,
        `a role that sees the rows of ${where}: ${policyFor(where)}`,
      );
    }
    if (isTrue(right.may)) return;
    const accepted = `a role that may use it: GRANT USAGE ON SCHEMA, and SELECT, UPDATE ON ${where}, or take the lock before SET ROLE`;
    throw new LockConfigError("trx", `role ${right.role}`, accepted);
  },
  own: {
    tables: `SELECT space.nspname AS name FROM pg_catalog.pg_class AS class
JOIN pg_catalog.pg_namespace AS space ON space.oid = class.relnamespace
WHERE class.relname = ? AND class.relkind IN ('r', 'p') AND pg_catalog.left(space.nspname, 3) <> 'pg_'`,
    lease: postgresOwnLease,
    row: postgresOwnRow,
    number: postgresOwnNumber,
  },
  mark: {
    set: "SET LOCAL dlock.open = 'yes'",
    find: "SELECT 1 AS open WHERE pg_catalog.current_setting('dlock.open', true) = 'yes'",
  },
  isolation: "SHOW transaction_isolation",
  deadlock: ["40P01"],
};
