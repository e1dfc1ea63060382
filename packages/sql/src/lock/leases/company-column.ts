// A holders table can still have the column `company` in place of `holder_group`: see LAYOUT.md. dlock never renames
// it, because running processes would lose their readers and permits. Exclusive locks work without that column.
import { isLockError, LockConfigError } from "@dlock/core";
import type { Database } from "../../families/contract/database.js";
import { holderTable } from "../../families/contract/statements/holders.js";

const accepted = "a holders table with the column holder_group";

/** Returns the error for a statement that did not find `holder_group`. `name` is that of the lease table. */
export function migrationError(database: Database, name: string, cause: unknown): LockConfigError {
  const table = database.qualifiedName(holderTable(name));
  const message = `Readers and permits need the column holder_group, which ${table} in ${database.location} lacks. If the table has the column company, stop the services that use readers or permits, or lock the same keys, run this statement, and start them again: ALTER TABLE ${table} RENAME COLUMN company TO holder_group`;
  return new LockConfigError({ field: "table", value: name, accepted, message, cause });
}

export function isMigrationError(error: unknown): boolean {
  return isLockError(error, "LOCK_CONFIG") && error.accepted === accepted;
}
