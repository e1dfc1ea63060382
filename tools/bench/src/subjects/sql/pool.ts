import mysql from "mysql2/promise";
import pg from "pg";

/** Runs one statement. Resolves with the number of rows that it changed or returned. */
type Query = (sql: string, values?: readonly string[]) => Promise<number>;

/** A connection that is checked out of the pool. */
interface Connection {
  readonly query: Query;
  free(): void;
}

/** The driver's connection pool, with its defaults. */
export interface Pool {
  readonly query: Query;
  connect(): Promise<Connection>;
  close(): Promise<unknown>;
}

/** Opens as many connections as dlock does, to keep the comparison fair. */
export function openPool(url: string, size: number): Pool {
  return url.startsWith("postgres") ? openPostgres(url, size) : openMysql(url, size);
}

function openPostgres(connectionString: string, max: number): Pool {
  const pool = new pg.Pool({ connectionString, max });
  const over =
    (client: pg.Pool | pg.PoolClient): Query =>
    async (sql, values = []) =>
      (await client.query(sql, [...values])).rowCount ?? 0;
  return {
    query: over(pool),
    connect: async () => {
      const client = await pool.connect();
      return { query: over(client), free: () => client.release() };
    },
    close: () => pool.end(),
  };
}

function openMysql(url: string, connectionLimit: number): Pool {
  const pool = mysql.createPool({ uri: url.replace(/^mariadb:/, "mysql:"), connectionLimit });
  const over =
    (client: Pick<mysql.Pool, "query">): Query =>
    async (sql, values = []) => {
      const [result] = await client.query(sql, [...values]);
      return Array.isArray(result) ? result.length : result.affectedRows;
    };
  return {
    query: over(pool),
    connect: async () => {
      const connection = await pool.getConnection();
      return { query: over(connection), free: () => connection.release() };
    },
    close: () => pool.end(),
  };
}
