import type { RowFamily } from "../contract/row-family.js";

/** Describes how to update application rows on SQLite. */
export const sqliteRows: RowFamily = {
  dialect: "sqlite3",
  integer: "BIGINT",
  // The transaction's snapshot is outdated. libsql reports this by number instead of by name.
  conflicts: ["SQLITE_BUSY_SNAPSHOT", 517],
  readsSnapshot: false,
};
