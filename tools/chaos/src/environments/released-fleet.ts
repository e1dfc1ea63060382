import { readFileSync } from "node:fs";
import type { ProviderEntry } from "@dlock/core/adapter";
import { type Release, released, releases } from "@dlock/testbed";
import { type BackendEntry, openLocks } from "../workers/backend-entry.js";
import type { OpenEnvironment } from "./environment.js";

/**
 * A mixed fleet tests that stored data and protocols are compatible. It gets only basic faults, because this build
 * cannot guarantee how an earlier release handles the others.
 */
const basicFaults = ["holder-paused", "holder-killed", "waiter-killed", "link-cut", "server-killed", "leader-killed"];
/** The workers of earlier releases only acquire and release. */
const firstWithWholeApi = "0.5.0";

/** Returns a setup in which each release from `oldest` on runs in one worker, and this build in at least two more. */
export function withReleases(open: OpenEnvironment, oldest: Release = releases[0]): OpenEnvironment {
  const fleet = releases.slice(releases.indexOf(oldest));
  return async (workers, clock) => {
    const environment = await open(Math.max(workers, fleet.length + 2), clock);
    try {
      // The oldest release creates the tables. On those of a later version, 0.1.0 supports only exclusive locks.
      const { locks, close } = await openLocks(entryFor(oldest, environment.directEntry));
      const mode = locks.guarantees.modes.includes("shared") ? "shared" : "exclusive";
      await locks.withLock("first use", { mode }, () => {});
      await close();
      const entries = environment.entries.map((entry, n) => (fleet[n] ? entryFor(fleet[n], entry) : entry));
      // The fencing counters of 0.1.0 on Redis have a different name, but remain by design like the current ones.
      const residue = async () => (await environment.residue()).filter((what) => !what.endsWith("}:dlock:fence"));
      // 0.1.0 passes a lock on within its own queue, which 0.2.0 never joins.
      const order = environment.name === "redis" && { isUnordered: true as const };
      return {
        ...environment,
        ...order,
        name: `${environment.name}-released`,
        entries,
        basicWorkers: fleet.indexOf(firstWithWholeApi),
        onlyFaults: basicFaults,
        residue,
      };
    } catch (error) {
      await environment.stop();
      throw error;
    }
  };
}

/** Returns a setup in which all workers run one release. This shows whether a fault finds a defect that it had. */
export function onRelease(open: OpenEnvironment, name: string): OpenEnvironment {
  const supported = releases.slice(releases.indexOf(firstWithWholeApi));
  const release = supported.find((candidate) => candidate === name);
  if (!release) throw new Error(`Unknown --release "${name}". Use one of: ${supported.join(", ")}.`);
  return async (workers, clock) => {
    const environment = await open(workers, clock);
    return { ...environment, entries: environment.entries.map((entry) => entryFor(release, entry)) };
  };
}

function entryFor(release: Release, current: BackendEntry): BackendEntry {
  const core = released(release)?.resolve("@dlock/core");
  if (core === undefined) throw new Error(`A mixed fleet needs the commit of ${release}. Run: git fetch --unshallow`);
  // 0.1.0 does not support `passwordFile`, so put the password in the URL.
  const { passwordFile, ...entry } = current as ProviderEntry & { readonly passwordFile?: string };
  const url = passwordFile ? entry.url.replace("@", `:${readFileSync(passwordFile, "utf8")}@`) : entry.url;
  return { released: { core, entry: { ...entry, url } } };
}
