import { copyFileSync, existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { conformance, type Peer, spawnHolder } from "@dlock/conformance";
import { sqlProvider } from "@dlock/sql";
import { afterAll, test } from "vitest";
import { connect, type Driver } from "./store.js";

/** Runs the laws on files that this driver opens. */
export function sqliteLaws(driver: Driver): void {
  // In memory, where that is possible. A checkpoint waits for the disk in this thread, and all laws with it; no stall monitor sees that.
  const directory = mkdtempSync(join(existsSync("/dev/shm") ? "/dev/shm" : tmpdir(), "dlock-sql-laws-"));
  const filename = join(directory, "locks.db");
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  async function open(): Promise<Peer> {
    const provider = sqlProvider({ filename, driver }, { strategy: "version" });
    return { provider, close: () => provider.close() };
  }

  conformance(test.concurrent, {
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
    offers: ["inspect", "list", "forceRelease", "revoke", "evict", "waitTurn", "raise", "downgrade", "transfer"],
    // Processes come and go while they are measured.
    timing: { ttl: 600, slack: 900 },
    open,
    spawn: () => spawnHolder(new URL("../child/holder.mjs", import.meta.url), filename),
    server: {
      // The server is a file: it goes, or a copy of it with all it had stored takes its place, as from a backup.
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
    // No residue: rows of free and of dead keys stay for a day, so that their tokens go on from there.
  });
}
