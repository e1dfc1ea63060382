import { LockConfigError } from "@dlock/core";

/** The rules of a family of servers for names of schemas. */
export interface SchemaNameRules {
  /** Bytes. A server would cut off what is behind: silently, or so that two names become one. */
  readonly longest: number;
  /** The schemas that are the server's own. */
  readonly system: RegExp;
}

/**
 * Returns the name of a schema; on MySQL and MariaDB, of a database. Taken as it is written: it is always quoted. Throws `LockConfigError`
 * for any other value.
 */
export function checkSchemaName(schema: unknown, { longest, system }: SchemaNameRules): string {
  const size = typeof schema === "string" ? Buffer.byteLength(schema) : 0;
  // A question mark would be a placeholder in statements that pass through a knex.
  if (typeof schema !== "string" || size === 0 || size > longest || /\p{Cc}|[?\\]|^ | $/u.test(schema)) {
    const accepted = `a name of at most ${longest} bytes, without control characters, ? and \\, and not between spaces`;
    throw new LockConfigError("schema", schema, accepted);
  }
  if (schema === "$user") {
    throw new LockConfigError("schema", schema, "the name of one schema: $user is another one for each role");
  }
  if (system.test(schema)) throw new LockConfigError("schema", schema, "one that is not the server's own");
  return schema;
}
