import { LockConfigError } from "@dlock/core";
import type { TablePlace, TableSearch } from "../contract/table-place.js";
import { checkMysqlSchema } from "./names.js";

/** Compares names without case, since some servers fold it: the database then has the name with which it was created. */
const databases = `SELECT schema_name AS name, @@lower_case_table_names AS folds, COALESCE(NULLIF(:named, ''), DATABASE()) AS wanted,
  EXISTS (SELECT 1 FROM information_schema.tables AS found WHERE found.table_schema = schema_name AND found.table_name = :table) AS has
FROM information_schema.schemata WHERE LOWER(schema_name) = LOWER(COALESCE(NULLIF(:named, ''), DATABASE()))`;

/**
 * Resolves with the database of the connection as it was configured, unless another one is asked for. Rejects with `LockConfigError` when
 * there is none.
 */
export async function locateInMysql({ table, named, known, ask }: TableSearch): Promise<TablePlace> {
  const rows = await ask(databases, { named: named ?? known ?? "", table });
  const row = rows.find(({ name, wanted }) => name === wanted) ?? rows.find(({ folds }) => Number(folds) > 0);
  if (row !== undefined) return { schema: checkMysqlSchema(row["name"]), exists: Number(row["has"]) > 0 };
  if (named === undefined) {
    throw new LockConfigError("schema", "not given", "the database of the table: the connection has none");
  }
  throw new LockConfigError("schema", named, "a database that is there and that this user may use");
}

/** Creates tables, and resolves with their database. Each statement is a transaction of its own there. */
export async function createInMysql(
  search: TableSearch,
  statementsIn: (schema: string) => readonly string[],
): Promise<string> {
  const { schema } = await locateInMysql(search);
  for (const sql of statementsIn(schema)) await search.run(sql);
  return schema;
}
