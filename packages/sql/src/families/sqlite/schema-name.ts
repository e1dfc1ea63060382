import { LockConfigError } from "@dlock/core";

/** The schema of the file itself. Statements name it because a temporary or attached table could have the same name. */
export const sqliteSchema = "main";

/** Returns `schema` if it is `main`, the only schema in an SQLite file. Throws `LockConfigError` otherwise. */
export function checkSqliteSchema(schema: unknown): string {
  if (schema === "main") return schema;
  throw new LockConfigError(
    "schema",
    schema,
    '"main", or no value: an SQLite file has one schema. Use another file for separate locks',
  );
}
