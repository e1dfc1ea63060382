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
    replicaFinding(String(frozen)),
  ];
}

function replicaFinding(frozen: string): Finding {
  const check = "replica";
  if (frozen === "0") return { check, level: "ok", message: "the server accepts writes" };
  if (frozen !== "1") return { check, level: "warn", message: "the server does not report read_only: look it up" };
  return { check, level: "fail", message: "the server is read-only: connect to a server that accepts writes" };
}
