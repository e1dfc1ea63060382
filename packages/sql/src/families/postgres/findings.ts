import type { Finding } from "@dlock/core";
import type { QueryRows } from "../contract/table-search.js";
import { openTableWarning } from "./table-creation.js";

const settings = `SELECT pg_catalog.current_setting('server_version') AS version, pg_catalog.current_setting('fsync') AS fsync,
  pg_catalog.current_setting('synchronous_commit') AS commits, CAST(pg_catalog.pg_is_in_recovery() AS text) AS standby,
  pg_catalog.current_setting('default_transaction_read_only') AS frozen`;
/** The values of `fsync` and `synchronous_commit` with which a commit waits for the local disk. */
const flushingValues = ["on", "local", "remote_write", "remote_apply"];

/** Checks the PostgreSQL server settings that affect locks. */
export async function diagnosePostgres(query: QueryRows, schema: string, table: string): Promise<readonly Finding[]> {
  const [{ version, fsync, commits, standby, frozen } = {}] = await query(settings, {});
  const disabledSetting = Object.entries({ fsync, synchronous_commit: commits }).find(
    ([, value]) => !flushingValues.includes(String(value)),
  )?.[0];
  let readOnly: string | undefined;
  if (standby === "true") readOnly = "the server is a standby";
  else if (frozen === "on") readOnly = "the database is read-only";
  const privilegeWarning = await openTableWarning(schema, table, query);
  return [
    { check: "version", level: "ok", message: `PostgreSQL ${String(version)}` },
    disabledSetting === undefined
      ? { check: "persistence", level: "ok", message: "a commit waits for the disk" }
      : { check: "persistence", level: "warn", message: `a crash may lose locks: set ${disabledSetting} = on` },
    readOnly
      ? { check: "replica", level: "fail", message: `${readOnly}: connect to a server that accepts writes` }
      : { check: "replica", level: "ok", message: "the server accepts writes" },
    ...(privilegeWarning === undefined ? [] : [{ check: "schema", level: "warn", message: privilegeWarning } as const]),
  ];
}
