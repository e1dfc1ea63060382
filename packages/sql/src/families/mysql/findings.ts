import type { Finding } from "@dlock/core";
import type { QueryRows } from "../contract/table-search.js";
import { isServerReadOnly } from "./session.js";

const settings = `SELECT VERSION() AS version, @@innodb_flush_log_at_trx_commit AS flushes,
  ${isServerReadOnly} AS frozen`;

/** Checks the MySQL or MariaDB server settings that affect locks. */
export async function diagnoseMysql(query: QueryRows): Promise<readonly Finding[]> {
  const [{ version, flushes, frozen } = {}] = await query(settings, {});
  const durabilityWarning = "a crash may lose locks: set innodb_flush_log_at_trx_commit = 1";
  return [
    { check: "version", level: "ok", message: String(version) },
    Number(flushes) === 1
      ? { check: "persistence", level: "ok", message: "a commit waits for the disk" }
      : { check: "persistence", level: "warn", message: durabilityWarning },
    Number(frozen) === 1
      ? { check: "replica", level: "fail", message: "the server is read-only: connect to a server that accepts writes" }
      : { check: "replica", level: "ok", message: "the server accepts writes" },
  ];
}
