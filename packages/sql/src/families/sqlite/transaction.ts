import type { TransactionFamily } from "../contract/transaction-family.js";
import { putSchema } from "../tables/schema-prefix.js";
import type { Connection } from "./file-source.js";
import { checkSqliteSchema, sqliteSchema } from "./schema-name.js";
import { sqliteLeases } from "./statements/leases.js";
import { takeWriteLock } from "./write-lock.js";

/** Transaction support for SQLite. */
export const sqliteTransactions: TransactionFamily = {
  strategies: ["version"],
  checkSchema: checkSqliteSchema,
  stored: (key) => key,
  empty: "''",
  quote: (name) => `"${name.replaceAll('"', '""')}"`,
  parseResponse(response) {
    if (Array.isArray(response)) return { rows: response, affected: response.length };
    return { rows: [], affected: (response as { readonly changes: number }).changes };
  },
  isBehindSnapshot: () => false,
  deadlock: [],
  singleWriter: {
    takeWriteLock: (connection, table, end) => takeWriteLock(connection as Connection, table, end),
    findHolder: (table) => putSchema(sqliteLeases(table).holder, sqliteSchema).replace(":key", "?"),
  },
};
