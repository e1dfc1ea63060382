import type { LockProvider } from "@dlock/core";
import type { SqlSource } from "@dlock/sql";

/** Describes a connection pool that the application owns and passes to dlock. */
export interface ApplicationPoolConfig {
  readonly library: "pg" | "mysql2" | "knex";
  readonly url: string;
  /** Only for knex on PostgreSQL. */
  readonly searchPath?: string;
}

/** The number of connections in the application's pool. */
export const poolSize = 2;

interface Pool {
  readonly source: SqlSource;
  query(sql: string): PromiseLike<unknown>;
  end(): Promise<void>;
}

interface OpenedPool {
  readonly provider: LockProvider;
  readonly fill: (ms: number) => Promise<void>;
  readonly close: () => Promise<void>;
}

/**
 * Opens a pool and a provider that uses it. The libraries are imported lazily, because loading them takes longer than
 * the rest of a worker's startup.
 */
export async function openPool(config: ApplicationPoolConfig): Promise<OpenedPool> {
  const pool = await poolOf(config);
  const provider = (await import("@dlock/sql")).sqlProvider(pool.source);
  const sleep = isPostgres(config) ? "pg_sleep" : "sleep";
  return {
    provider,
    async fill(ms) {
      await Promise.all(Array.from({ length: poolSize }, () => pool.query(`select ${sleep}(${ms / 1_000})`)));
    },
    async close() {
      await provider.close();
      await pool.end();
    },
  };
}

async function poolOf(config: ApplicationPoolConfig): Promise<Pool> {
  const { library, url, searchPath } = config;
  if (library === "pg") {
    const pool = new (await import("pg")).Pool({ connectionString: url, max: poolSize });
    return { source: pool, query: (sql) => pool.query(sql), end: () => pool.end() };
  }
  if (library === "mysql2") {
    const pool = (await import("mysql2/promise")).createPool({ uri: url, connectionLimit: poolSize });
    return { source: pool, query: (sql) => pool.query(sql), end: () => pool.end() };
  }
  const knex = (await import("knex")).default({
    client: isPostgres(config) ? "pg" : "mysql2",
    connection: url,
    pool: { min: 0, max: poolSize },
    ...(searchPath === undefined ? {} : { searchPath }),
  });
  return { source: knex, query: (sql) => knex.raw(sql), end: () => knex.destroy() };
}

function isPostgres({ url }: ApplicationPoolConfig): boolean {
  return url.startsWith("postgres");
}
