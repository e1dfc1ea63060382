import { LockConfigError } from "@dlock/core";

/** The search path entry that refers to the schema named after the current role. */
const userEntry = "$user";

export interface SchemaChoice {
  readonly table: string;
  /** The entries of the search path, in order, including `$user`. */
  readonly path: readonly string[];
  /** The roles that `$user` can refer to. */
  readonly roles: readonly string[];
  /** Every existing schema on the path, plus every schema in the database that contains the table. */
  readonly found: ReadonlyMap<string, { readonly hasTable: boolean }>;
  /** For errors: what else must differ to get separate locks, if another schema is not enough. */
  readonly separator?: string | undefined;
}

/** Splits a `search_path` setting into schema names. */
export function parseSearchPath(path: string): readonly string[] {
  return [...path.matchAll(/"((?:[^"]|"")*)"|([^\s,"]+)/g)].map(
    ([, quoted, plain = ""]) => quoted?.replaceAll('""', '"') ?? plain.toLowerCase(),
  );
}

interface ChosenSchema {
  readonly schema: string;
  readonly exists: boolean;
  /** Set if the schema is reachable only through `$user`, so that other roles will not find it. */
  readonly isRoleSchema?: true;
}

/**
 * Chooses the table's schema from a search path, which may differ between roles. An existing table always wins, and a
 * second table with the same name is never created, because processes that use different tables would not exclude each
 * other. Throws `LockConfigError` if two configurations could choose different schemas.
 */
export function chooseSchema({ table, path, roles, found, separator }: SchemaChoice): ChosenSchema {
  const explicitSchemas = path.filter((name) => name !== userEntry && !isSystem(name) && found.has(name));
  const [target] = explicitSchemas;
  const schemasWithTable = [...found]
    .filter(([name, { hasTable }]) => hasTable && !isSystem(name))
    .map(([name]) => name);
  const byName = schemasWithTable.filter((name) => explicitSchemas.includes(name));
  const byRole = path.includes(userEntry)
    ? schemasWithTable.filter((name) => roles.includes(name) && !byName.includes(name))
    : [];
  const reachable = [...byName, ...byRole];
  if (reachable.length > 1) {
    throw schemaRequired(`Several schemas on the search_path have a table "${table}".`, `one of ${list(reachable)}`);
  }
  const [schema] = byName;
  if (schema !== undefined) return { schema, exists: true };
  // A table in a role's own schema is safe if no other schema has a table of that name. Roles that cannot reach the
  // table get an error below instead of creating a second one.
  const [roleSchema] = byRole;
  if (roleSchema !== undefined && schemasWithTable.length === 1) {
    return { schema: roleSchema, exists: true, isRoleSchema: true };
  }
  if (roleSchema !== undefined) {
    throw schemaRequired(
      `The table "${table}" in ${roleSchema} is reachable only through "$user", which is a different schema for each role.`,
      `${roleSchema} if you mean that table`,
    );
  }
  if (schemasWithTable.length > 0) {
    const otherSchema = `${target ?? "another schema"}${separator === undefined ? "" : ` with ${separator}`}`;
    throw schemaRequired(
      `A table "${table}" exists in ${list(schemasWithTable)}, outside the search_path (${path.join(", ")}).`,
      `${list(schemasWithTable)} to share its locks, or to ${otherSchema} for separate locks`,
    );
  }
  if (target === undefined) {
    throw schemaRequired(
      `No schema of the search_path (${path.join(", ")}) exists, not counting "$user".`,
      "an existing schema",
    );
  }
  return { schema: target, exists: false };
}

/**
 * Throws `LockConfigError` if the pool's path leads away from a table on `sessionPath`. Processes that connect without
 * the pool's settings keep their locks in that table, and would not exclude this one.
 */
export function refuseMove({ table, path, roles, found }: SchemaChoice, sessionPath: readonly string[]): void {
  const withTableOn = (entries: readonly string[]): readonly string[] =>
    [...found.keys()].filter((name) => found.get(name)?.hasTable && !isSystem(name) && isOnPath(name, entries, roles));
  const others = withTableOn(sessionPath);
  if (others.length === 0 || list(others) === list(withTableOn(path))) return;
  const selected = list(path.filter((name) => name !== userEntry && !others.includes(name))) || "another schema";
  const message = `The pool selects ${selected} by its ?schema= or a connect listener, but a table "${table}" is in ${list(others)}, whose processes would not exclude this one. To keep those locks, pass the option { schema: "${others[0]}" } to sqlProvider. To use the pool's schema, pass that instead, and first stop the processes that share locks with this one.`;
  throw new LockConfigError({ field: "schema", value: "not given", accepted: "the option schema", message });
}

/** Returns true if the search path reaches the schema, either by name or through `$user`. */
export function isOnPath(schema: string, path: readonly string[], roles: readonly string[]): boolean {
  return path.includes(schema) || (path.includes(userEntry) && roles.includes(schema));
}

/** Returns true for system schemas, including those that hold temporary tables. */
export function isSystem(name: string): boolean {
  return name.startsWith("pg_") || name === "information_schema";
}

function schemaRequired(problem: string, choice: string): LockConfigError {
  const message = `${problem} Set ?schema= to ${choice}.`;
  return new LockConfigError({ field: "schema", value: "not given", accepted: `?schema= set to ${choice}`, message });
}

function list(names: readonly string[]): string {
  return [...new Set(names)].join(", ");
}
