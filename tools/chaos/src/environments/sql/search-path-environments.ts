import { setTimeout as sleep } from "node:timers/promises";
import { startPgbouncer, startPostgres } from "@dlock/testbed";
import { Pool } from "pg";
import { searchPathSet } from "../../faults/sql/search-path-set.js";
import type { Environment } from "../environment.js";
import { sqlCensus, sqlResidue } from "./sql-residue.js";

const micros = "cast(extract(epoch from clock_timestamp()) * 1000000 as bigint)";
const tables = "select schemaname || '.' || tablename as name from pg_tables where tablename like 'dlock%'";
const common = {
  clientLinks: [],
  ttl: 600,
  maxRecoveryMs: 6_000,
  deadWaiterDelayMs: 0,
  queueEntryTtlMs: 10_000,
} as const;

/** The workers log in as two roles. Each role has its own schema, which comes first in the default search path. */
export async function rolesEnvironment(workers: number): Promise<Environment> {
  const database = await startPostgres({ max_connections: "200" });
  const roles = ["one", "other"];
  for (const role of roles) {
    await database.query(`create role ${role} superuser login password 'secret'`);
    await database.query(`create schema ${role} authorization ${role}`);
  }
  const urlOf = (role = ""): string => {
    const url = new URL(database.url);
    [url.username, url.password] = [role, "secret"];
    return url.href;
  };
  return {
    ...common,
    name: "postgres-roles",
    entries: Array.from({ length: workers }, (_, n) => ({ url: urlOf(roles[n % roles.length]) })),
    // The monitor connects first. As a role without a schema, it would create the table in `public`, where every worker
    // finds it, and the setup would test nothing.
    directEntry: { url: urlOf(roles[0]) },
    faults: [],
    residue: async () => [
      ...(await database.sessions()).map(({ application, statement }) => `${application} ${statement}`),
      ...(await sqlResidue((sql) => database.query(sql), tables, micros)),
    ],
    census: () => sqlCensus(database, tables),
    stop: () => database.stop(),
  };
}

/** The workers use knex with a search path, and share the few sessions of a pooler with another application. */
export async function searchPathEnvironment(workers: number): Promise<Environment> {
  const database = await startPostgres({ max_connections: "200" });
  const schema = "tenant";
  await database.query(`create schema ${schema}`);
  const pooler = await startPgbouncer(database, { default_pool_size: "6" });
  const stopLoad = startLoad(pooler.url);
  const poolEntry = (url: string) => ({ pool: { library: "knex", url, searchPath: schema } }) as const;
  return {
    ...common,
    name: "postgres-search-path",
    entries: Array.from({ length: workers }, () => poolEntry(pooler.url)),
    directEntry: poolEntry(database.url),
    faults: [searchPathSet(pooler.url, database)],
    residue: () => sqlResidue((sql) => database.query(sql), tables, micros),
    census: () => sqlCensus(database, tables),
    stop: async () => {
      await stopLoad();
      await pooler.stop();
      await database.stop();
    },
  };
}

/**
 * Simulates another application, so that the pooler keeps reassigning its sessions. Returns a function that stops it.
 */
function startLoad(url: string): () => Promise<void> {
  const pool = new Pool({ connectionString: url, max: 4 });
  pool.on("error", () => {});
  let isStopped = false;
  const runQueries = async (): Promise<void> => {
    while (!isStopped) {
      await pool.query("select pg_sleep(random() / 30)").catch(() => {});
      await sleep(Math.random() * 30);
    }
  };
  const loops = [runQueries(), runQueries(), runQueries(), runQueries()];
  return async () => {
    isStopped = true;
    await Promise.all(loops);
    await pool.end();
  };
}
