import { LockBackendError, LockConfigError } from "@dlock/core";
import type { TransactionFamily } from "../contract/transaction-family.js";
import { storedKey } from "../tables/stored-key.js";
import { hasCode } from "../transport/error-code.js";
import { findLockDomain } from "./lock-domain.js";
import { policyFor, qualify } from "./missing-grant.js";
import { quoteWithDoubleQuotes } from "./names.js";
import { markerColumn } from "./statements/in-transaction-locks.js";

/** The transaction's role and its privileges on the table. The property names are column aliases. */
interface Privileges {
  readonly role: string;
  /** `on` if the transaction is read-only. */
  readonly reads: string;
  /** Whether the role may lock rows. The value is `true` or `t`, depending on the application's type parsers. */
  readonly may: unknown;
  /** Whether row-level security hides every row from the role. */
  readonly hidden: unknown;
  readonly encoding: string;
  /** The table's schema, quoted if it has to be. */
  readonly home: string;
}

/** A result from `pg` or PGlite. PGlite's `affectedRows` counts only written rows. */
interface Result {
  readonly rows: readonly unknown[];
  readonly rowCount?: number | null | undefined;
  readonly affectedRows?: number | undefined;
}

/** A result from postgres.js. */
interface Rows extends Array<unknown> {
  readonly count?: number | null | undefined;
}

const isTrue = (value: unknown) => value === true || value === "t";

function unusableTransaction(value: string, problem: string, accepted: string): LockConfigError {
  const message = `The transaction ${problem}. Use ${accepted}.`;
  return new LockConfigError({ field: "trx", value, accepted, message });
}

export const postgresTransactions: TransactionFamily = {
  stored: storedKey,
  empty: "''",
  quote: quoteWithDoubleQuotes,
  parseResponse(response) {
    if (Array.isArray(response)) return { rows: response, affected: (response as Rows).count ?? response.length };
    const { rows, rowCount, affectedRows } = response as Result;
    return { rows, affected: rowCount ?? (rows.length > 0 ? rows.length : (affectedRows ?? 0)) };
  },
  heartbeat: "SHOW transaction_isolation",
  isBehindSnapshot(error) {
    // SQLSTATE 40001 is also used when a serializable transaction must be retried because of read/write dependencies.
    const { message, cause } = error as Error & { readonly cause?: { readonly file?: unknown } };
    // Prisma exposes only the message, not the source file.
    const isConflict = cause?.file === "predicate.c" || message.includes("read/write dependencies");
    return hasCode(error, ["40001"]) && !isConflict;
  },
  // Call the function in FROM, because Prisma cannot read a column of type void.
  notify: `SELECT ${markerColumn} FROM pg_catalog.pg_notify(?, ?)`,
  async checkPrivileges(run, schema, table, key) {
    const sql = `SELECT CAST(current_user AS pg_catalog.text) AS role, pg_catalog.current_setting('transaction_read_only') AS reads,
  pg_catalog.has_schema_privilege(space.oid, 'USAGE') AND pg_catalog.has_table_privilege(class.oid, 'SELECT')
    AND pg_catalog.has_table_privilege(class.oid, 'UPDATE') AS may,
  pg_catalog.row_security_active(class.oid) AND NOT EXISTS (SELECT 1 FROM pg_catalog.pg_policy, pg_catalog.unnest(polroles) AS member
    WHERE polrelid = class.oid AND (member = 0 OR pg_catalog.pg_has_role(member, 'USAGE'))) AS hidden,
  CAST(pg_catalog.pg_encoding_to_char(pg_catalog.pg_char_to_encoding(pg_catalog.current_setting('client_encoding'))) AS pg_catalog.text) AS encoding,
  pg_catalog.quote_ident(space.nspname) AS home
FROM pg_catalog.pg_class AS class JOIN pg_catalog.pg_namespace AS space ON space.oid = class.relnamespace
WHERE space.nspname = ? AND class.relname = ?`;
    const [privileges] = (await run(sql, [schema, table])).rows as readonly Privileges[];
    if (privileges?.reads === "on") {
      throw unusableTransaction("read only", "is read-only", "a transaction that may write, on the primary");
    }
    const qualifiedName = `${schema}.${table}`;
    if (privileges === undefined) {
      throw new LockBackendError(`The table ${qualifiedName} no longer exists.`, { retryable: true, noEffect: true });
    }
    if (!["UTF8", "SQL_ASCII"].includes(privileges.encoding) && Buffer.byteLength(key) > key.length) {
      throw unusableTransaction(
        `client_encoding ${privileges.encoding}`,
        `has client_encoding ${privileges.encoding}, but the driver sends keys as UTF-8`,
        "a session with client_encoding UTF8",
      );
    }
    const quotedName = qualify(privileges.home, table);
    if (isTrue(privileges.may) && isTrue(privileges.hidden)) {
      throw unusableTransaction(
        `role ${privileges.role}`,
        `runs as role ${privileges.role}, from which row-level security hides the locks`,
        `a role that sees the rows of ${qualifiedName}: ${policyFor(quotedName)}`,
      );
    }
    if (isTrue(privileges.may)) return;
    const accepted = `a role that has access (GRANT SELECT, UPDATE ON ${quotedName} TO …; GRANT USAGE ON SCHEMA ${privileges.home} TO …), or take the lock before SET ROLE`;
    throw unusableTransaction(
      `role ${privileges.role}`,
      `runs as role ${privileges.role}, which lacks privileges on the lock table`,
      accepted,
    );
  },
  findLockDomain,
  marker: {
    set: "SET LOCAL dlock.open = 'yes'",
    find: "SELECT 1 AS open WHERE pg_catalog.current_setting('dlock.open', true) = 'yes'",
  },
  isolation: "SHOW transaction_isolation",
  deadlock: ["40P01"],
};
