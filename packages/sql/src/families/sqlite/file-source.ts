import { LockConfigError } from "@dlock/core";
import { afterCreateOf, checkNoTransaction, type KnexClient, type KnexLike } from "../contract/knex-client.js";

/** knex's `driverName` for SQLite, which stays the same if a client subclass substitutes libsql. */
export const fileDriver = "better-sqlite3";

/** A connection with the API of better-sqlite3, which libsql shares. */
export interface Connection {
  exec(sql: string): unknown;
  prepare(sql: string): Statement;
  close(): unknown;
}

interface Statement {
  /** Whether the statement returns rows, and must be run with `all` or `get`. */
  readonly reader: boolean;
  all(bindings: object): unknown[];
  /** Returns the first row. */
  get(bindings: object): unknown;
  run(bindings: object): { readonly changes: number };
}

type ClientClass = new (config: object) => KnexClient;

/** Identifies a database file and opens connections to it. */
export interface FileSource {
  /** The name of the option that specified the database, for error messages. */
  readonly field: string;
  /** The value of that option. */
  readonly value: string;
  open(): Promise<OpenFile>;
}

export interface OpenFile {
  readonly connection: Connection;
  close(): Promise<unknown>;
}

// The empty loggers and `useNullAsDefault` stop knex from printing to the console. Disabling the pool stops it from
// sharing connections, keeping them open, or setting timeouts.
const log = { warn: noop, error: noop, deprecate: noop, debug: noop };
const standaloneConfig = { pool: { max: 0 }, useNullAsDefault: true, log };

/** Returns a source that opens the file with `driver`, a class with the API of better-sqlite3. */
export function fileSource(field: string, filename: string, driver: unknown): FileSource {
  const Database = driver as new (filename: string) => Connection;
  const open = async () => {
    const connection = new Database(filename);
    return { connection, close: async () => connection.close() };
  };
  return { field, value: filename, open };
}

/**
 * Returns a source for the file of the application's knex instance. It uses that instance's driver, because a second
 * SQLite library in the same process would drop the first library's file locks. It bypasses the pool, which the
 * application's queries may exhaust. Throws `LockConfigError` if the instance is unsuitable.
 */
export function knexFileSource(knex: KnexLike): FileSource {
  const application = knex.client as KnexClient;
  const accepted =
    'a knex instance with client "pg", "mysql2", "better-sqlite3" or a class that extends one of them. Otherwise, install such a driver and pass a URL to createLocks, or "memory:" instead of a mock';
  if (typeof application?.acquireRawConnection !== "function") throw new LockConfigError("knex", knex, accepted);
  if (application.driverName !== fileDriver) throw new LockConfigError("knex", application.driverName, accepted);
  checkNoTransaction(knex);
  const open = async () => {
    const settings = application.config.connection;
    const connectionSettings: unknown = typeof settings === "function" ? await settings() : settings;
    const Client = application.constructor as ClientClass;
    const client = new Client({ ...standaloneConfig, client: Client, connection: connectionSettings });
    const connection = (await client.acquireRawConnection()) as Connection;
    await afterCreateOf(application)?.(connection);
    return { connection, close: () => client.destroyRawConnection(connection) };
  };
  return { field: "knex", value: fileOf(application.config.connection), open };
}

function fileOf(settings: unknown): string {
  const hasFilename = typeof settings === "object" && settings !== null && "filename" in settings;
  return hasFilename ? String(settings.filename) : "its connection";
}

function noop(): void {}
