import { LockConfigError } from "@dlock/core";
import { connectingSettings, type MysqlPool } from "../families/mysql/driver/mysql2.js";
import type { PgPoolParts } from "../families/postgres/driver/pg.js";
import { families } from "./families.js";
import { lentSource, load, outageOf, type ServerSource } from "./server-source.js";

/** A pool of `pg`, with only what is used here. */
export interface PgPool {
  readonly options: object;
  readonly totalCount: number;
  connect(): Promise<unknown>;
}

/** A pool of `mysql2` or `mysql2/promise`, with only what is used here. */
export interface Mysql2Pool {
  getConnection(...given: never[]): unknown;
}

/**
 * Returns the server that a pool of the application connects to. Only its settings are used: all its connections may be taken by the
 * application's queries. `undefined`: it is no pool.
 */
export function poolSource(where: unknown): ServerSource | undefined {
  if (typeof where !== "object" || where === null) return undefined;
  if ("totalCount" in where && "options" in where) return pgSource(where as unknown as PgPoolParts);
  return "getConnection" in where ? mysqlSource(where as unknown as MysqlPool) : undefined;
}

/** Returns true for a client of `pg.native`, or its prototype: it hides the connection, and so all that the server says beside answers. */
export function isNative(client: object): boolean {
  return "isConnected" in client && !("getStartupConf" in client);
}

function pgSource(pool: PgPoolParts): ServerSource {
  const { Client, options } = pool;
  if (isNative(Client.prototype)) {
    throw new LockConfigError("pool", "a pool of pg.native", "one of JavaScript clients, new pg.Pool()");
  }
  const { onConnect, max } = options;
  const size = typeof max === "number" ? max : 10;
  return {
    ...lentSource(families.postgres, options),
    pool: { id: pool, size, isFull: () => pool.waitingCount > 0 && pool.totalCount >= size },
    driver: { Client },
    // The pool hides the password from enumeration.
    settings: async () => ({ ...options, ...("password" in options ? { password: outageOf(options.password) } : {}) }),
    prepare: typeof onConnect === "function" ? (client) => onConnect(client) as unknown : undefined,
  };
}

function mysqlSource(pool: MysqlPool): ServerSource {
  const { connectionConfig } = (pool.pool ?? pool).config ?? {};
  if (connectionConfig === undefined) throw new LockConfigError("pool", "a cluster", "a pool of one server");
  return {
    ...lentSource(families.mysql, connectionConfig),
    driver: load(families.mysql.driver.name),
    // Read for each connection: applications change the password there.
    settings: async () => connectingSettings(connectionConfig),
  };
}
