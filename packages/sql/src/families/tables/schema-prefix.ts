/**
 * A placeholder that precedes every dlock table name in a statement, as in `{schema}."dlock_leases"`. `putSchema`
 * replaces it once the schema (the database on MySQL and MariaDB) is known, so that no statement depends on a session's
 * search path.
 */
export const inSchema = "{schema}.";

/**
 * Replaces the schema placeholders in a statement. `schema` must be quoted. If it is omitted, the table names are left
 * unqualified.
 */
export function putSchema(sql: string, schema?: string): string {
  return sql.replaceAll(inSchema, () => (schema === undefined ? "" : `${schema}.`));
}

/** Replaces each `?` in a statement with a numbered placeholder: `$1`, `$2`, and so on. */
export function numberPlaceholders(sql: string): string {
  let count = 0;
  return sql.replaceAll("?", () => {
    count += 1;
    return `$${count}`;
  });
}
