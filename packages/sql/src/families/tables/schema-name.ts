import { LockConfigError } from "@dlock/core";

export interface SchemaNameRules {
  /** The server would truncate a longer name, either silently or so that two names collide. */
  readonly maxBytes: number;
  /** Matches the server's system schemas. */
  readonly system: RegExp;
}

/**
 * Validates and returns a schema name (a database name on MySQL and MariaDB). The name is used verbatim, because dlock
 * always quotes it. Throws `LockConfigError` if it is invalid.
 */
export function checkSchemaName(schema: unknown, { maxBytes, system }: SchemaNameRules): string {
  const size = typeof schema === "string" ? Buffer.byteLength(schema) : 0;
  // knex would mistake a question mark in the name for a placeholder.
  if (typeof schema !== "string" || size === 0 || size > maxBytes || /\p{Cc}|[?\\]|^ | $/u.test(schema)) {
    const accepted = `a name of at most ${maxBytes} bytes, without control characters, ? or \\, and without leading or trailing spaces`;
    throw new LockConfigError("schema", schema, accepted);
  }
  if (schema === "$user") {
    throw new LockConfigError("schema", schema, "a fixed schema name: $user is a different schema for each role");
  }
  if (system.test(schema)) throw new LockConfigError("schema", schema, "a schema that is not a system schema");
  return schema;
}
