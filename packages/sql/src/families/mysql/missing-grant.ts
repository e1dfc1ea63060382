import { rowPrivileges } from "../tables/table-name.js";

const migrationAdvice = 'or have an administrator create the tables with the SQL from schema("mysql", …)';

/**
 * Suggests the GRANT that would fix a MySQL or MariaDB permission error. Returns `undefined` if it does not recognize
 * the error message.
 */
export function mysqlGrant(message: string): string | undefined {
  const [, command, table] =
    /([A-Z]+(?:, [A-Z]+)*) command denied to user .* for (?:table|column .* in table) (\S+)/.exec(message) ?? [];
  if (command === "CREATE") return `GRANT CREATE, ${rowPrivileges} ON ${table} TO …; ${migrationAdvice}`;
  if (/\bprocesslist\b/i.test(table ?? "")) return "GRANT SELECT ON performance_schema.processlist TO …";
  if (table !== undefined) return `GRANT ${rowPrivileges} ON ${table.replace(/^'(.*)'$/, "`$1`")} TO …`;
  const [, database] = /Access denied for user .* to database '(.*)'/.exec(message) ?? [];
  return database === undefined
    ? undefined
    : `GRANT ${rowPrivileges} ON each table of these locks in \`${database}\` TO …`;
}
