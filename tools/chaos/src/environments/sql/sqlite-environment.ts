import { mkdtemp, rm } from "node:fs/promises";
import { createRequire, isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SmallDisk } from "@dlock/testbed";
import type { Fault } from "../../faults/fault.js";
import type { Environment } from "../environment.js";
import { sqlResidue, storedRows } from "./sql-residue.js";

interface Connection {
  exec(sql: string): void;
  prepare(sql: string): { all(): Readonly<Record<string, unknown>>[] };
  close(): void;
}

// This package has types, but an ES module cannot import them.
const Libsql = createRequire(import.meta.url)("libsql") as new (file: string) => Connection;

const tables = "select name from sqlite_schema where type = 'table' and name like 'dlock%'";

/** Creates a database file. This setup has no server or network faults. */
export async function sqliteEnvironment(workers: number): Promise<Environment> {
  const disk = await SmallDisk.make(8_000_000);
  const folder = disk?.path ?? (await mkdtemp(join(tmpdir(), "dlock-chaos-")));
  const file = join(folder, "locks.db");
  const url = `sqlite://${file}`;
  const open = (): Connection => {
    const connection = new Libsql(file);
    connection.exec("pragma busy_timeout = 1000");
    return connection;
  };
  const query = async (sql: string) => {
    const connection = open();
    try {
      return connection.prepare(sql).all();
    } finally {
      connection.close();
    }
  };
  /** Another program keeps a write transaction open. */
  const busy: Fault = {
    name: "busy",
    async inject() {
      const writer = open();
      writer.exec("begin immediate");
      return async () => {
        writer.exec("rollback");
        writer.close();
      };
    },
  };
  return {
    name: "sqlite",
    entries: Array.from({ length: workers }, () => ({ url })),
    drivers: ["libsql", ...(isBuiltin("node:sqlite") ? ["node:sqlite"] : [])],
    clientLinks: [],
    directEntry: { url },
    ttl: 600,
    maxRecoveryMs: 6_000,
    deadWaiterDelayMs: 0,
    faults: [busy, ...(disk ? [diskFull(disk, open)] : [])],
    residue: () => sqlResidue(query, tables, "CAST(round(unixepoch('subsec') * 1000) AS INTEGER)"),
    census: async () => ({ connections: 0, stored: await storedRows(query, tables, 1) }),
    stop: () => (disk ? disk.remove() : rm(folder, { recursive: true })),
  };
}

function diskFull(disk: SmallDisk, open: () => Connection): Fault {
  return {
    name: "disk-full",
    async inject() {
      const connection = open();
      try {
        // Truncate the write-ahead log, or SQLite could reuse the space that it already occupies.
        connection.exec("pragma wal_checkpoint(truncate)");
        disk.fill();
        // The table remains from an earlier fault if the space ran out between these two statements.
        connection.exec("create table if not exists room (is_left)");
        connection.exec("drop table room");
      } catch (error) {
        if (/full/.test(String(error))) return async () => disk.clear();
        disk.clear();
        throw error;
      } finally {
        connection.close();
      }
      disk.clear();
      throw new Error("SQLite still accepts writes on the full disk.");
    },
  };
}
