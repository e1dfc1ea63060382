import { checkSchemaName } from "../tables/schema-name.js";

/**
 * Validates and returns a MySQL or MariaDB database name. Throws `LockConfigError` if it could not hold dlock's tables.
 */
export function checkMysqlSchema(schema: unknown): string {
  return checkSchemaName(schema, { maxBytes: 64, system: /^(information_schema|performance_schema|mysql|sys)$/i });
}

export function quoteWithBackticks(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}
