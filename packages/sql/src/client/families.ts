import { LockConfigError } from "@dlock/core";
import type { ServerFamily } from "../families/contract/server-family.js";
import { mysqlFamily } from "../families/mysql/family.js";
import { postgresFamily } from "../families/postgres/family.js";

/** The families of servers that dlock knows, by name. */
export const families: Readonly<Record<ServerFamily["name"], ServerFamily>> = {
  postgres: postgresFamily,
  mysql: mysqlFamily,
};

/** Returns the family of servers that a knex with this driver connects to; `undefined`: it is none that dlock knows. */
export function serverFamilyOf(driverName: unknown): ServerFamily | undefined {
  return Object.values(families).find(({ driver }) => driver.name === driverName);
}

/** Returns the family of the dialect of an executor. Throws `LockConfigError`, which names the `field`, for one that dlock does not know. */
export function familyOfDialect(field: string, dialect: ServerFamily["name"]): ServerFamily {
  if (Object.hasOwn(families, dialect)) return families[dialect];
  throw new LockConfigError(field, dialect, Object.keys(families).join(" or "));
}
