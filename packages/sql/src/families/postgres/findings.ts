import type { Finding } from "@dlock/core";
import type { Ask } from "../contract/table-place.js";
import { openTableWarning } from "./table-creation.js";

const settings = `SELECT pg_catalog.current_setting('server_version') AS version, pg_catalog.current_setting('fsync') AS fsync,
  pg_catalog.current_setting('synchronous_commit') AS commits, CAST(pg_catalog.pg_is_in_recovery() AS text) AS standby,
  pg_catalog.current_setting('default_transaction_read_only') AS frozen`;

/** Checks the PostgreSQL server settings that affect locks. */
export async function diagnosePostgres(ask: Ask, schema: string, table: string): Promise<readonly Finding[]> {
  const [{ version, fsync, commits, standby, frozen } = {}] = await ask(settings, {});
  const off = Object.entries({ fsync, synchronous_commit: commits }).find(([, value]) => value === "off")?.[0];
  let readOnly: string | undefined;
  if (standby === "true") readOnly = "the server is a standby";
  else if (frozen === "on") readOnly = "the database is read-only";
  const open = await openTableWarning(schema, table, ask);
  return [
    { check: "version", level: "ok", message: `PostgreSQL ${String(version)}` },
    off === undefined
      ? { check: "persistence", level: "ok", message: "a commit waits for the disk" }
      : { check: "persistence", level: "warn", message: `a crash may lose locks: set ${off} = on` },
    readOnly
      ? { check: "replica", level: "fail", message: `${readOnly}: connect to a server that accepts writes` }
      : { check: "replica", level: "ok", message: "the server accepts writes" },
    ...(open === undefined ? [] : [{ check: "schema", level: "warn", message: open } as const]),
  ];
}
