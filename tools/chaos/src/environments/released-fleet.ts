import { readFileSync } from "node:fs";
import type { ProviderEntry } from "@dlock/core/adapter";
import { type Release, released, releases } from "@dlock/testbed";
import { type BackendEntry, openLocks } from "../workers/backend-entry.js";
import type { OpenEnvironment } from "./environment.js";

/** A mixed fleet shows what is stored and sent. How an earlier release bears other faults is not a promise of this one. */
const only = ["holder-paused", "holder-killed", "waiter-killed", "link-cut", "server-killed", "leader-killed"];

/** Returns the same environment for a fleet in which each release has one worker. At least two more are of this build. */
export function withReleases(open: OpenEnvironment): OpenEnvironment {
  return async (workers, clock) => {
    const environment = await open(Math.max(workers, releases.length + 2), clock);
    try {
      // On tables that a later version made, the first release would have exclusive locks only.
      const { locks, close } = await openLocks(entryFor(releases[0], environment.directEntry));
      const mode = locks.guarantees.modes.includes("shared") ? "shared" : "exclusive";
      await locks.withLock("first use", { mode }, () => {});
      await close();
      const entries = environment.entries.map((entry, n) => (releases[n] ? entryFor(releases[n], entry) : entry));
      // The fence counters of the first release on Redis stay by design, as those of today do.
      const residue = async () => (await environment.residue()).filter((what) => !what.endsWith("}:dlock:fence"));
      // 0.1.0 hands a lock on within its own queue, which 0.2.0 never joins.
      const order = environment.name === "redis" && { unordered: true as const };
      return { ...environment, ...order, name: `${environment.name}-released`, entries, only, residue };
    } catch (error) {
      await environment.stop();
      throw error;
    }
  };
}

function entryFor(release: Release, today: BackendEntry): BackendEntry {
  const core = released(release)?.resolve("@dlock/core");
  if (core === undefined) throw new Error(`a mixed fleet needs the commit of ${release}: run git fetch --unshallow`);
  // The first release reads no password from a file.
  const { passwordFile, ...entry } = today as ProviderEntry & { readonly passwordFile?: string };
  const url = passwordFile ? entry.url.replace("@", `:${readFileSync(passwordFile, "utf8")}@`) : entry.url;
  return { released: { core, entry: { ...entry, url } } };
}
