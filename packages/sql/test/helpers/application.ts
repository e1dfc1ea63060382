import { createRequire } from "node:module";
import type { Socket } from "node:net";
import { dirname, join } from "node:path";
import { type Database, isSelected } from "@dlock/testbed";
import createKnex from "knex";
import type { Knex } from "knex";
import { onTestFinished } from "vitest";
import { type ServerName, sharedDatabase } from "./shared-database.js";
import { directory } from "./store.js";

const require = createRequire(import.meta.url);
const dialect = join(dirname(require.resolve("knex/package.json")), "lib/dialects/better-sqlite3/index.js");
const Base = require(dialect) as typeof Knex.Client;

/** The client of an application whose knex is on libsql. */
export class Libsql extends Base {
  _driver(): unknown {
    return require("libsql");
  }
}

export interface Application {
  readonly name: "sqlite" | ServerName;
  /** The server, unless it is a file. */
  readonly database: Database | undefined;
  /** Creates an application knex that is destroyed after the test. */
  knex(settings?: Partial<Knex.Config>): Promise<Knex>;
}

/** Databases that run for all tests of the file. */
export async function applications(): Promise<readonly Application[]> {
  const names = ["sqlite", "postgres", "mariadb", "mysql"] as const;
  const wanted = names.filter((name) => name === "sqlite" || isSelected(name));
  return Promise.all(wanted.map((name) => (name === "sqlite" ? onFile() : onServer(name))));
}

async function onServer(name: ServerName): Promise<Application> {
  const database = await sharedDatabase(name);
  return { name, database, knex: async (settings) => knexFor(name, database.url, settings) };
}

/**
 * Creates a knex for a URL of that database, which may point to a proxy or a pooler. It is destroyed after the test.
 */
export function knexFor(name: ServerName, url: string, settings: Partial<Knex.Config> = {}): Knex {
  const connection = name === "postgres" ? url : url.replace("mariadb:", "mysql:");
  const knex = createKnex({ client: name === "postgres" ? "pg" : "mysql2", connection, log: silent, ...settings });
  // knex stops listening to a connection before its socket is closed. mysql2 2 then throws if a link resets that socket.
  knex.client.pool?.on("destroySuccess", (_: number, raw: { readonly stream?: Socket }) => raw.stream?.destroy());
  return disposed(knex);
}

export function knexOnFile(filename: string, settings: Partial<Knex.Config> = {}): Knex {
  const connection = { filename };
  return disposed(createKnex({ client: Libsql, connection, useNullAsDefault: true, log: silent, ...settings }));
}

async function onFile(): Promise<Application> {
  const knex = async (settings: Partial<Knex.Config> = {}) => knexOnFile(join(directory(), "application.db"), settings);
  return { name: "sqlite", database: undefined, knex };
}

function disposed(knex: Knex): Knex {
  onTestFinished(() => knex.destroy());
  return knex;
}

const silent = { warn: () => {}, error: () => {} };
