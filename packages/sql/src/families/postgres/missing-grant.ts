import type { StrategyTables } from "../contract/table-search.js";
import { rowPrivileges } from "../tables/table-name.js";
import { quoteWithDoubleQuotes } from "./names.js";

/** The catalogs that dlock reads. A prefix would not do, because the name of dlock's own table may begin with `pg_`. */
const catalogs = /\bpg_(?:attribute|class|database|db_role_setting|language|locks|namespace|policy|settings)\b/;
/** These functions are overloaded, so a GRANT has to name their arguments. */
const advisoryFunctions = /^pg_(?:try_)?advisory_(?!unlock_all)/;

/**
 * Suggests the GRANT or policy that would fix a PostgreSQL permission error. Returns `undefined` if it does not
 * recognize the error message.
 */
export function postgresGrant(message: string, tables?: StrategyTables): string | undefined {
  const [, secured] = /row-level security policy for table "(.+)"/.exec(message) ?? [];
  if (secured !== undefined) {
    return policyFor(tables?.needed.includes(secured) ? qualify(tables.quotedSchema, secured) : quoteIfNeeded(secured));
  }
  const [, kind, name = ""] = /permission denied for (table|relation|schema|function) (.+)/.exec(message) ?? [];
  if (kind === "function") {
    const overloads = advisoryFunctions.test(name) ? `${name}(bigint), ${name}(integer, integer)` : name;
    return `GRANT EXECUTE ON FUNCTION ${overloads} TO …`;
  }
  if (kind === "schema") {
    const isOwnSchema = tables !== undefined && [name, quoteWithDoubleQuotes(name)].includes(tables.quotedSchema);
    return isOwnSchema ? grantsOn(tables) : `GRANT USAGE ON SCHEMA ${quoteIfNeeded(name)} TO …`;
  }
  const [catalog] = catalogs.exec(message) ?? [];
  if (catalog !== undefined) return `GRANT SELECT ON ${catalog} TO …`;
  if (kind === undefined) return undefined;
  return tables?.needed.includes(name)
    ? grantsOn(tables, name)
    : `GRANT ${rowPrivileges} ON ${quoteIfNeeded(name)} TO …`;
}

/**
 * A GRANT fails if it names a table that does not exist, so the role gets the right to create such a table instead.
 * The table that was `denied` exists, even if it was created after the search.
 */
function grantsOn({ quotedSchema, needed, existing }: StrategyTables, denied?: string): string {
  const tables = needed.filter((table) => table === denied || existing.includes(table));
  const onSchema = `GRANT ${tables.length < needed.length ? "USAGE, CREATE" : "USAGE"} ON SCHEMA ${quotedSchema} TO …`;
  if (tables.length === 0) return onSchema;
  return `GRANT ${rowPrivileges} ON ${tables.map((table) => qualify(quotedSchema, table)).join(", ")} TO …; ${onSchema}`;
}

/** Returns a table's name with its schema. After the dot, even a reserved word needs no quotes. */
export function qualify(quotedSchema: string, table: string): string {
  return `${quotedSchema}.${quoteIfNeeded(table)}`;
}

/** Suggests a policy that gives a role access to a table with row-level security. `table` is inserted verbatim. */
export function policyFor(table: string): string {
  return `CREATE POLICY … ON ${table} TO … USING (true)`;
}

function quoteIfNeeded(name: string): string {
  return /^[a-z_][a-z0-9_]*$/.test(name) ? name : quoteWithDoubleQuotes(name);
}
