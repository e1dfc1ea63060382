import { LockConfigError } from "@dlock/core";
import type { NamedTable, RowFamily } from "../contract/row-family.js";

interface Rights {
  readonly role: string;
  readonly selects: unknown;
  readonly updates: unknown;
}

const rights = `SELECT CAST(current_user AS pg_catalog.text) AS role,
  pg_catalog.has_table_privilege(class.oid, 'SELECT') OR pg_catalog.has_any_column_privilege(class.oid, 'SELECT') AS selects,
  pg_catalog.has_table_privilege(class.oid, 'UPDATE') OR pg_catalog.has_any_column_privilege(class.oid, 'UPDATE') AS updates
FROM pg_catalog.pg_class AS class JOIN pg_catalog.pg_namespace AS space ON space.oid = class.relnamespace
WHERE class.relname = ? AND `;
const visible = "pg_catalog.pg_table_is_visible(class.oid)";
const inSpace = "space.nspname = ? AND pg_catalog.has_schema_privilege(space.oid, 'USAGE')";

/** Rejects with `LockConfigError` for a table that the transaction does not find, or that its role may not use. */
async function checkTable({ table, written, ask }: NamedTable): Promise<void> {
  const [, space, name] = /^(?:"((?:[^"]|"")*)"\.)?"((?:[^"]|"")*)"$/.exec(written) ?? [];
  // Neither a name nor a name with its schema: it is left to the knex that wrote it.
  if (name === undefined) return;
  const found = await (space === undefined
    ? ask(rights + visible, [plain(name)])
    : ask(rights + inSpace, [plain(name), plain(space)]));
  // The update itself will tell.
  if (found === undefined) return;
  const [right] = found as readonly Rights[];
  if (right === undefined) {
    throw new LockConfigError("table", table, "one that the role and the search_path of the transaction lead to");
  }
  const denied = (value: unknown) => value === false || value === "f";
  if (denied(right.selects) || denied(right.updates)) {
    throw new LockConfigError("table", table, `one that role ${right.role} may SELECT and UPDATE`);
  }
}

/** Returns the name without the quotes of SQL. */
function plain(quoted: string): string {
  return quoted.replaceAll('""', '"');
}

/** Rows of the application's on PostgreSQL. */
export const postgresRows: RowFamily = {
  dialect: "postgresql",
  integer: "BIGINT",
  conflicts: ["40001", "40P01"],
  readsSnapshot: false,
  checkTable,
};
