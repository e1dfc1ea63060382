import { type SqlOptions, sqlProvider, type VersionProvider } from "@dlock/sql";
import { type Database, isSelected } from "@dlock/testbed";
import type { Knex } from "knex";
import { onTestFinished } from "vitest";
import { knexFor } from "./application.js";
import { type ServerName, sharedDatabase } from "./shared-database.js";

export interface Server {
  readonly name: ServerName;
  readonly postgres: boolean;
  readonly database: Database;
}

/** Opens those servers that are selected, for all tests of the file. */
export async function openServers(...names: readonly ServerName[]): Promise<readonly Server[]> {
  const selected = names.filter((name) => isSelected(name));
  return Promise.all(
    selected.map(async (name) => ({ name, postgres: name === "postgres", database: await sharedDatabase(name) })),
  );
}

/** The result is cleaned up after the test. */
export function provide(url: string, options: SqlOptions & { readonly strategy?: "version" } = {}): VersionProvider {
  const provider = sqlProvider({ url }, options);
  onTestFinished(() => provider.close());
  return provider;
}

/** Creates an application knex that is destroyed after the test. */
export function application(url: string, settings: Partial<Knex.Config> = {}): Knex {
  return knexFor(url.startsWith("postgres") ? "postgres" : "mysql", url, settings);
}

export const keyColumn = ({ postgres }: Server): string => (postgres ? "key" : "`key`");

/** The server's time in microseconds, as the tables store it. */
export const micros = ({ postgres }: Pick<Server, "postgres">): string =>
  postgres
    ? "CAST(extract(epoch FROM clock_timestamp()) * 1000000 AS bigint)"
    : "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))";

let names = 0;
export const newKey = (): string => `key ${process.pid} ${++names}`;
/** Returns a unique table name. The provider creates the table on first use. */
export const newTable = (): string => `t_${process.pid}_${++names}`;
