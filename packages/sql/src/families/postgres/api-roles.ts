/** The roles as which Supabase, Neon and PostgREST run the requests of anyone on the internet. */
export const findApiRoles: string = `SELECT rolname FROM pg_catalog.pg_roles
WHERE rolname IN ('anon', 'anonymous', 'authenticated', 'web_anon') AND NOT rolcanlogin AND rolname <> current_user`;

const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/**
 * Returns a statement that takes the tables away from those roles, which get every new table by default and could end
 * locks. It skips roles and tables that do not exist. The names must be quoted.
 */
export function closeToApiRoles(tables: readonly string[]): string {
  const body = `DECLARE item record; BEGIN FOR item IN
SELECT * FROM (${findApiRoles}) AS roles,
  pg_catalog.unnest(ARRAY[${tables.map(literal).join(", ")}]) AS name, pg_catalog.to_regclass(name) AS created
WHERE created IS NOT NULL
LOOP EXECUTE pg_catalog.format('REVOKE ALL ON %s FROM %I, PUBLIC', item.created, item.rolname); END LOOP; END`;
  // Many migration tools split their input at each semicolon, so those of the body are written as escapes.
  return `DO E${literal(body.replaceAll("\\", "\\\\").replaceAll(";", "\\x3B"))}`;
}
