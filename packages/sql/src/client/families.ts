import { LockConfigError } from "@dlock/core";
import type { ServerFamily } from "../families/contract/server-family.js";
import { mysqlFamily } from "../families/mysql/family.js";
import { postgresFamily } from "../families/postgres/family.js";

export const families: Readonly<Record<ServerFamily["name"], ServerFamily>> = {
  postgres: postgresFamily,
  mysql: mysqlFamily,
};

/** Returns the server family for a knex driver name, or `undefined` if dlock does not support that driver. */
export function serverFamilyOf(driverName: unknown): ServerFamily | undefined {
  return Object.values(families).find(({ driver }) => driver.name === driverName);
}

/** Returns the family for an executor's dialect. An unknown dialect throws a `LockConfigError` that names `field`. */
export function familyOfDialect(field: string, dialect: ServerFamily["name"]): ServerFamily {
  if (Object.hasOwn(families, dialect)) return families[dialect];
  throw new LockConfigError(field, dialect, Object.keys(families).join(" or "));
}
