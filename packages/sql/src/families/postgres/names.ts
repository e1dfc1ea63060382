import { checkSchemaName } from "../tables/schema-name.js";

/** Validates and returns a PostgreSQL schema name. Throws `LockConfigError` if it could not hold dlock's tables. */
export function checkPostgresSchema(schema: unknown): string {
  return checkSchemaName(schema, { maxBytes: 63, system: /^(pg_.*|information_schema)$/ });
}

export function quoteWithDoubleQuotes(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
