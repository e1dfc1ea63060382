import { LockConfigError, type ProviderNotice } from "@dlock/core";
import type { TablePlace, TableSearch } from "../contract/table-place.js";
import { checkPostgresSchema } from "./names.js";
import { chooseSchema, isOnPath, isSystem, schemasOf } from "./search-path.js";

/** `reset_val` is the value with which the session began, by its role, database and server: no SET of a client is in it. */
const names = `SELECT pg_catalog.current_setting('search_path') AS path,
  (SELECT reset_val FROM pg_catalog.pg_settings WHERE name = 'search_path') AS start,
  CAST(current_user AS pg_catalog.text) AS role, CAST(session_user AS pg_catalog.text) AS login`;
// The catalog shows tables too that this role may not use.
const schemas = `SELECT space.nspname AS name, CASE WHEN class.oid IS NULL THEN 'no' ELSE 'yes' END AS has
FROM pg_catalog.pg_namespace AS space LEFT JOIN pg_catalog.pg_class AS class
  ON class.relnamespace = space.oid AND class.relname = :table AND class.relkind IN ('r', 'p', 'v', 'm', 'f')
WHERE space.nspname IN (:names) OR class.oid IS NOT NULL`;

/**
 * Resolves with the schema of the table. Reports `TABLE_ELSEWHERE` if another schema has one of that name too, and `TABLE_OF_ROLE` if other
 * roles have to be told where it is. Rejects with `LockConfigError` where another process could find another schema.
 */
export async function locateInPostgres(search: TableSearch): Promise<TablePlace> {
  const { table, named, known, searchPath, hasOwnPath, isBorrowed, emit, ask } = search;
  const [session = {}] = await ask(names, {});
  const path = hasOwnPath ? session["path"] : session["start"];
  const byDefault = searchPath ?? schemasOf(String(path));
  const wanted = known === undefined ? byDefault : [known];
  const roles = (isBorrowed ? [session["login"]] : [session["role"], session["login"]]).map(String);
  const rows = await ask(schemas, { names: [...(named === undefined ? wanted : [named]), ...roles], table });
  const found = new Map(rows.map(({ name, has }) => [String(name), { hasTable: has === "yes" }]));
  const others = (schema: string) =>
    [...found].filter(([name, { hasTable }]) => hasTable && name !== schema && !isSystem(name)).map(([name]) => name);
  if (named !== undefined) {
    const there = found.get(named);
    if (there === undefined) {
      throw new LockConfigError("schema", named, `a schema of this database: CREATE SCHEMA makes one, dlock does not`);
    }
    // Tables that are only ever reached by name, one for each tenant for example, are kept apart on purpose.
    const rivals = others(named).filter((name) => isOnPath(name, byDefault, roles));
    if (rivals.length > 0) emit(tableElsewhere(table, named, rivals));
    return { schema: named, exists: there.hasTable };
  }
  const { schema, exists, ofRole } = chooseSchema({ table, path: wanted, roles, found });
  if (ofRole) {
    const message = `locks are kept in ${schema}.${table}, to which only "$user" leads: other roles are refused until they name that schema, by ?schema=${schema}`;
    emit({ code: "TABLE_OF_ROLE", message });
  }
  if (others(schema).length > 0) emit(tableElsewhere(table, schema, others(schema)));
  return { schema: checkPostgresSchema(schema), exists };
}

function tableElsewhere(table: string, schema: string, others: readonly string[]): ProviderNotice {
  const message = `locks are kept in ${schema}.${table}; a table "${table}" is in ${others.join(", ")} too, and whoever uses that one is not excluded. Give every createLocks and sqlProvider the same schema: a pool or a knex ignores ?schema= in its URL`;
  return { code: "TABLE_ELSEWHERE", message };
}
