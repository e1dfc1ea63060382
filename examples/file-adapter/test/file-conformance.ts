import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { conformance, type Harness, type Peer, spawnHolder } from "@dlock/conformance";
import { createProvider } from "dlock-file";
import { afterAll, test } from "vitest";

/** Runs the wanted conformance tests in a new folder. */
export function fileConformance(isWanted: (id: string) => boolean): void {
  const folder = mkdtempSync(join(tmpdir(), "dlock-file-"));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const harness: Harness = {
    name: "file",
    guarantees: {
      exclusion: "host",
      failover: "none",
      fencing: "best-effort",
      alive: "lease",
      order: "none",
      waiting: "poll",
      modes: ["exclusive"],
    },
    // Every call waits for the disk, which is slow while the servers of other test files start.
    timing: { ttl: 1_500, slack: 1_500 },
    async open(): Promise<Peer> {
      return { provider: createProvider({ url: `file:${folder}` }), close: async () => {} };
    },
    spawn: () => spawnHolder(new URL("child/holder.mjs", import.meta.url), folder),
  };
  conformance(test.concurrent, harness, isWanted);
}
