import type { ProviderEntry } from "@dlock/core/adapter";
import { LinkGroup } from "@dlock/testbed";
import type { Fault } from "../faults/fault.js";
import { linkFrozen } from "../faults/link-faults.js";
import type { BackendEntry } from "../workers/backend-entry.js";
import type { Environment, OpenEnvironment } from "./environment.js";

type Stage = "start" | "end";

/**
 * Returns a setup in the middle of a rollout. The first worker uses only one backend, which is the old one at the start
 * of the migration and the new one at its end. The other workers hold every lock on both.
 */
export function migratingFleet(openFrom: OpenEnvironment, openTo: OpenEnvironment, stage: Stage): OpenEnvironment {
  return async (workers) => {
    // No fault of a migration moves a clock.
    const from = await openFrom(workers, false);
    const to = await openTo(workers, false).catch(async (error: unknown) => {
      await from.stop();
      throw error;
    });
    return combine(from, to, stage);
  };
}

function combine(from: Environment, to: Environment, stage: Stage): Environment {
  const sides = [from, to];
  const sole = stage === "start" ? from : to;
  const onBoth = (entryOf: (side: Environment) => BackendEntry | undefined): BackendEntry => {
    const backends = Object.fromEntries(sides.map((side) => [side.name, checkHasUrl(entryOf(side))]));
    const moving = { migrate: { from: from.name, to: to.name } };
    return { config: { backends: { ...backends, moving }, default: "moving" } };
  };
  return {
    name: `migration-${to.name}-${stage}`,
    combinesCounters: true,
    entries: sole.entries.map((entry, n) => (n === 0 ? entry : onBoth((side) => side.entries[n]))),
    clientLinks: sole.entries.map((_, n) => new LinkGroup(sides.flatMap((side) => side.clientLinks[n] ?? []))),
    directEntry: onBoth((side) => side.directEntry),
    // The combined status lists a hold that either backend has, so it would hide a loss on the one that matters here.
    monitoredEntry: sole.directEntry,
    ttl: Math.max(from.ttl, to.ttl),
    ...(sides.some((side) => side.queuesRequests) && { queuesRequests: true }),
    maxRecoveryMs: Math.max(from.maxRecoveryMs, to.maxRecoveryMs),
    deadWaiterDelayMs: Math.max(from.deadWaiterDelayMs, to.deadWaiterDelayMs),
    queueEntryTtlMs: Math.max(...sides.map((side) => side.queueEntryTtlMs ?? side.ttl)),
    faults: sides.flatMap(faultsOfSide),
    cells: ["none", "holder-paused", `${sole.name}-link-frozen`, "requests-late", "all"],
    async settle() {
      for (const side of sides) await side.settle?.();
    },
    residue: async () => [...(await from.residue()), ...(await to.residue())],
    async census() {
      const [source, target] = await Promise.all([from.census(), to.census()]);
      return { connections: source.connections + target.connections, stored: source.stored + target.stored };
    },
    async stop() {
      await Promise.all(sides.map((side) => side.stop()));
    },
  };
}

/** Returns the faults that strike only one backend, each prefixed with the name of that backend. */
function faultsOfSide(side: Environment): readonly Fault[] {
  // The checkers cannot confine an excuse to one backend, so a fault that allows violations would hide real ones.
  const isKept = (fault: Fault): boolean => !fault.mayForgetHolds && !fault.losesTokens && !fault.movesClock;
  return [linkFrozen, ...side.faults.filter(isKept)].map((fault) => ({
    ...fault,
    name: `${side.name}-${fault.name}`,
    inject: (context) => fault.inject({ ...context, environment: side }),
  }));
}

function checkHasUrl(entry: BackendEntry | undefined): ProviderEntry {
  if (entry?.url === undefined) throw new Error("A migration needs two setups whose workers connect with a URL.");
  return entry;
}
