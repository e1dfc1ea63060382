import { copyFileSync, existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { conformance, type Harness, type Peer, spawnHolder } from "@dlock/conformance";
import { sqlProvider } from "@dlock/sql";
import { removeSqliteFolder } from "@dlock/testbed/kit";
import { afterAll, test } from "vitest";
import { connect, type Driver } from "./store.js";

/** Runs the wanted conformance tests on files that this driver opens. */
export function sqliteConformance(driver: Driver, isWanted?: (id: string) => boolean): void {
  // Use a RAM disk if possible. A checkpoint blocks this thread, and all tests with it, and the stall monitor cannot
  // see that.
  const directory = mkdtempSync(join(existsSync("/dev/shm") ? "/dev/shm" : tmpdir(), "dlock-sql-laws-"));
  const filename = join(directory, "locks.db");
  afterAll(() => removeSqliteFolder(directory));

  async function open(): Promise<Peer> {
    const provider = sqlProvider({ filename, driver }, { strategy: "version" });
    return { provider, close: () => provider.close() };
  }

  const harness: Harness = {
    name: driver === "libsql" ? "sqlite" : driver,
    guarantees: {
      exclusion: "host",
      failover: "none",
      fencing: "unless-data-and-clock-lost",
      alive: "lease",
      order: "none",
      waiting: "poll",
      modes: ["exclusive", "shared", "semaphore"],
    },
    offers: [
      "inspect",
      "list",
      "forceRelease",
      "revoke",
      "evict",
      "waitTurn",
      "raise",
      "downgrade",
      "transfer",
      "missingAtRelease",
    ],
    // Processes come and go while they are measured.
    timing: { ttl: 600, slack: 900 },
    open,
    spawn: () => spawnHolder(new URL("../child/holder.mjs", import.meta.url), filename),
    server: {
      // The server is a file. It is either deleted or replaced with a complete copy, as in a restore from a backup.
      async restart({ keepData }) {
        const copy = `${filename}.copy`;
        const side = connect(filename, driver);
        if (keepData) {
          side.exec("PRAGMA wal_checkpoint(TRUNCATE); BEGIN IMMEDIATE");
          copyFileSync(filename, copy);
        }
        for (const part of ["", "-wal", "-shm"]) rmSync(filename + part, { force: true });
        if (keepData) renameSync(copy, filename);
        side.close();
      },
    },
    // There is no residue check: rows of free and expired keys stay for a day, so that their tokens keep increasing.
  };
  // Windows cannot delete or replace an open file, so there is no such restart.
  conformance(test.concurrent, process.platform === "win32" ? { ...harness, server: {} } : harness, isWanted);
}
