import { rowPrivileges } from "../tables/table-name.js";

/** The catalogs that dlock reads. A prefix would not do, because the name of dlock's own table may begin with `pg_`. */
const catalogs = /\bpg_(?:attribute|class|database|db_role_setting|language|locks|namespace|policy|settings)\b/;

/**
 * Suggests the GRANT or policy that would fix a PostgreSQL permission error. Returns `undefined` if it does not
 * recognize the error message.
 */
export function postgresGrant(message: string): string | undefined {
  const [, secured] = /row-level security policy for table "(.+)"/.exec(message) ?? [];
  if (secured !== undefined) return policyFor(quoteIfNeeded(secured));
  const [, kind, name] = /permission denied for (table|relation|schema|function) (.+)/.exec(message) ?? [];
  if (kind === "function") return `GRANT EXECUTE ON FUNCTION ${name} TO …`;
  if (kind === "schema") return `GRANT USAGE ON SCHEMA ${quoteIfNeeded(name)} TO …`;
  const [catalog] = catalogs.exec(message) ?? [];
  if (catalog !== undefined) return `GRANT SELECT ON ${catalog} TO …`;
  return name === undefined ? undefined : `GRANT ${rowPrivileges} ON ${quoteIfNeeded(name)} TO …`;
}

/** Suggests a policy that gives a role access to a table with row-level security. `table` is inserted verbatim. */
export function policyFor(table: string): string {
  return `CREATE POLICY … ON ${table} TO … USING (true)`;
}

function quoteIfNeeded(name = ""): string {
  return /^[a-z_][a-z0-9_]*$/.test(name) ? name : `"${name.replaceAll('"', '""')}"`;
}
