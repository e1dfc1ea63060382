import { LockConfigError } from "@dlock/core";
import type { LocatedTable, TableSearch } from "../contract/table-search.js";
import { checkMysqlSchema } from "./names.js";
import { assertWritable } from "./read-only.js";

/**
 * Compares names case-insensitively, because some servers fold case. It returns the name that the database was created
 * with.
 */
const databases = `SELECT schema_name AS name, @@lower_case_table_names AS folds, COALESCE(NULLIF(:named, ''), DATABASE()) AS wanted,
  EXISTS (SELECT 1 FROM information_schema.tables AS found WHERE found.table_schema = schema_name AND found.table_name = :table) AS has
FROM information_schema.schemata WHERE LOWER(schema_name) = LOWER(COALESCE(NULLIF(:named, ''), DATABASE()))`;

/**
 * Resolves with the database named by the `schema` option, or else the connection's database. Rejects with
 * `LockConfigError` if there is no such database.
 */
export async function locateInMysql({
  table,
  configuredSchema,
  knownSchema,
  query,
}: TableSearch): Promise<LocatedTable> {
  const rows = await query(databases, { named: configuredSchema ?? knownSchema ?? "", table });
  const row = rows.find(({ name, wanted }) => name === wanted) ?? rows.find(({ folds }) => Number(folds) > 0);
  if (row !== undefined) return { schema: checkMysqlSchema(row["name"]), exists: Number(row["has"]) > 0 };
  if (configuredSchema === undefined) {
    const accepted = "the database for the lock table: the connection has none";
    const message = "The connection has no default database. Set the schema option to the database for the lock table.";
    throw new LockConfigError({ field: "schema", value: "not given", accepted, message });
  }
  throw new LockConfigError("schema", configuredSchema, "a database that exists and that this user can access");
}

/** Creates the tables and resolves with their database. MySQL commits each DDL statement separately. */
export async function createInMysql(
  search: TableSearch,
  statementsIn: (schema: string) => readonly string[],
): Promise<string> {
  const { schema } = await locateInMysql(search);
  // DDL cannot contain the condition itself.
  await search.query(`SELECT ${assertWritable} AS writable`, {});
  for (const sql of statementsIn(schema)) await search.run(sql);
  return schema;
}
