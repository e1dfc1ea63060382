import { LockConfigError } from "@dlock/core";

/** The privileges that dlock needs on its tables. */
export const rowPrivileges = "SELECT, INSERT, UPDATE, DELETE";

/**
 * Validates and returns a table name, or throws `LockConfigError`. `json_each` is rejected because a table of that name
 * would shadow SQLite's function in every statement on the file.
 */
export function checkTable(table: unknown): string {
  if (typeof table === "string" && /^(?!sqlite_|json_each$)[a-z_]\w{0,49}$/i.test(table)) return table;
  throw new LockConfigError(
    "table",
    table,
    "a name of at most 50 letters, digits and underscores that is not reserved by SQLite",
  );
}
