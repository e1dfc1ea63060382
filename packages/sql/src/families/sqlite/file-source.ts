import { LockConfigError } from "@dlock/core";
import { afterCreateOf, checkNoTransaction, type KnexClient, type KnexLike } from "../contract/knex-client.js";

/** The name of the driver for SQLite files in knex, also where a class puts libsql in its place. */
export const fileDriver = "better-sqlite3";

/** A connection of better-sqlite3 or libsql. */
export interface Connection {
  exec(sql: string): unknown;
  prepare(sql: string): Statement;
  close(): unknown;
}

interface Statement {
  /** true: the statement returns rows, by `all` and `get`. */
  readonly reader: boolean;
  all(bindings: object): unknown[];
  /** The first row. */
  get(bindings: object): unknown;
  run(bindings: object): { readonly changes: number };
}

type ClientClass = new (config: object) => KnexClient;

/** A database file, and how to open a connection to it. */
export interface FileSource {
  /** The option that named the database, for errors. */
  readonly field: string;
  /** The value of that option. */
  readonly value: string;
  open(): Promise<OpenFile>;
}

/** An open connection, and how to close it. */
export interface OpenFile {
  readonly connection: Connection;
  close(): Promise<unknown>;
}

// Without these knex prints to the console. Without a pool knex shares no connection, keeps none open and sets no timeouts.
const log = { warn: silent, error: silent, deprecate: silent, debug: silent };
const apart = { pool: { max: 0 }, useNullAsDefault: true, log };

/** Returns a file that is opened with `driver`: better-sqlite3, or libsql, which has the same interface. */
export function fileSource(field: string, filename: string, driver: unknown): FileSource {
  const Database = driver as new (filename: string) => Connection;
  const open = async () => {
    const connection = new Database(filename);
    return { connection, close: async () => connection.close() };
  };
  return { field, value: filename, open };
}

/**
 * Returns the file of a knex of the application, opened with the driver of that knex: a second SQLite library in one process would drop the
 * file locks of the first one. Its pool is not used, which may be full of the application's queries. Throws `LockConfigError`.
 */
export function knexFileSource(knex: KnexLike): FileSource {
  const application = knex.client as KnexClient;
  const accepted = 'a knex instance with client "pg", "mysql2", "better-sqlite3" or a class that extends one of them';
  if (typeof application?.acquireRawConnection !== "function") throw new LockConfigError("knex", knex, accepted);
  if (application.driverName !== fileDriver) throw new LockConfigError("knex", application.driverName, accepted);
  checkNoTransaction(knex);
  const open = async () => {
    const settings = application.config.connection;
    const connecting: unknown = typeof settings === "function" ? await settings() : settings;
    const Client = application.constructor as ClientClass;
    const client = new Client({ ...apart, client: Client, connection: connecting });
    const connection = (await client.acquireRawConnection()) as Connection;
    await afterCreateOf(application)?.(connection);
    return { connection, close: () => client.destroyRawConnection(connection) };
  };
  return { field: "knex", value: fileOf(application.config.connection), open };
}

function fileOf(settings: unknown): string {
  const named = typeof settings === "object" && settings !== null && "filename" in settings;
  return named ? String(settings.filename) : "its connection";
}

function silent(): void {}
