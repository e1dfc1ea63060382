import type { Finding } from "@dlock/core";
import { defaultBackendTimeout, monotonicNow } from "@dlock/core/adapter";
import type { Database } from "../contract/database.js";
import { tableExists } from "./statements/leases.js";

/**
 * Reports the SQLite version and whether the lock table exists. The file needs no check here, because opening an
 * unsuitable file fails.
 */
export async function diagnoseSqlite(database: Database, table: string): Promise<readonly Finding[]> {
  const sql = `SELECT sqlite_version() AS version, EXISTS (${tableExists(table)}) AS found`;
  const { rows } = await database.query(sql, {}, { deadline: monotonicNow() + defaultBackendTimeout });
  const [{ version, found } = {}] = rows;
  const state = Number(found) === 1 ? "is" : "is missing: the first lock creates";
  return [
    { check: "version", level: "ok", message: `SQLite ${String(version)}` },
    { check: "schema", level: "ok", message: `the table of locks ${state} ${table} in ${database.location}` },
  ];
}
