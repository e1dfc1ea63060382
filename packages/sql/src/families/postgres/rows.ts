import { LockConfigError } from "@dlock/core";
import type { NamedTable, RowFamily } from "../contract/row-family.js";

interface Privileges {
  readonly role: string;
  readonly selects: unknown;
  readonly updates: unknown;
}

const privilegesQuery = `SELECT CAST(current_user AS pg_catalog.text) AS role,
  pg_catalog.has_table_privilege(class.oid, 'SELECT') OR pg_catalog.has_any_column_privilege(class.oid, 'SELECT') AS selects,
  pg_catalog.has_table_privilege(class.oid, 'UPDATE') OR pg_catalog.has_any_column_privilege(class.oid, 'UPDATE') AS updates
FROM pg_catalog.pg_class AS class JOIN pg_catalog.pg_namespace AS space ON space.oid = class.relnamespace
WHERE class.relname = ? AND `;
const visible = "pg_catalog.pg_table_is_visible(class.oid)";
const inNamedSchema = "space.nspname = ? AND pg_catalog.has_schema_privilege(space.oid, 'USAGE')";

/** Rejects with `LockConfigError` if the transaction cannot find the table or lacks privileges on it. */
async function checkTable({ table, quotedName, query }: NamedTable): Promise<void> {
  const [, schema, name] = /^(?:"((?:[^"]|"")*)"\.)?"((?:[^"]|"")*)"$/.exec(quotedName) ?? [];
  // knex produced something other than a plain or schema-qualified name, which cannot be checked.
  if (name === undefined) return;
  const found = await (schema === undefined
    ? query(privilegesQuery + visible, [unescapeQuotes(name)])
    : query(privilegesQuery + inNamedSchema, [unescapeQuotes(name), unescapeQuotes(schema)]));
  // The query's result cannot be read, so skip the check. The update will report any problem.
  if (found === undefined) return;
  const [privileges] = found as readonly Privileges[];
  if (privileges === undefined) {
    throw new LockConfigError("table", table, "a table that is visible to the transaction's role and search_path");
  }
  const isDenied = (value: unknown) => value === false || value === "f";
  if (isDenied(privileges.selects) || isDenied(privileges.updates)) {
    throw new LockConfigError("table", table, `a table that role ${privileges.role} may SELECT and UPDATE`);
  }
}

/** Unescapes the doubled quotes in the contents of a quoted identifier. */
function unescapeQuotes(quoted: string): string {
  return quoted.replaceAll('""', '"');
}

/** Describes how to update application rows on PostgreSQL. */
export const postgresRows: RowFamily = {
  dialect: "postgresql",
  integer: "BIGINT",
  conflicts: ["40001", "40P01"],
  readsSnapshot: false,
  checkTable,
};
