import { keepProcessAlive, Notices } from "@dlock/core/adapter";
import { resolveSqliteSettings, type SqlOptions } from "../../config/options.js";
import { withHolders } from "../../families/contract/statements/holders.js";
import { HolderTable } from "../leases/holder-table.js";
import { LeaseTable } from "../leases/lease-table.js";
import { SqliteDatabase } from "../../families/sqlite/database.js";
import type { FileSource } from "../../families/sqlite/file-source.js";
import { diagnoseSqlite } from "../../families/sqlite/findings.js";
import { sqliteHolders } from "../../families/sqlite/statements/holders.js";
import { sqliteLeases } from "../../families/sqlite/statements/leases.js";
import { LeaseProvider } from "./lease-provider.js";

/** Reads do not block SQLite's writer, so waiters can poll frequently. */
const settings = { exclusion: "host", failover: "none", pollInterval: { minMs: 5, maxMs: 50 } } as const;

/** Creates the provider for the `version` strategy on an SQLite file. */
export function openFile(source: FileSource, options: SqlOptions): LeaseProvider {
  const notices = new Notices();
  const { table, emit } = resolveSqliteSettings(options, notices.emit);
  const holders = sqliteHolders(table);
  const statements = withHolders(sqliteLeases(table), holders);
  const database = new SqliteDatabase(source, (notice) => {
    if (notice.code === "DATABASE_REPLACED") leases.table.markResetReported();
    emit(notice);
  });
  const leases: LeaseTable = new LeaseTable(database, statements, table, emit);
  const provider = new LeaseProvider(leases, new HolderTable(leases, holders), settings);
  notices.attachTo(provider);
  return Object.assign(provider, { diagnose: () => keepProcessAlive(diagnoseSqlite(database, table)) });
}
