import type { Environment } from "../environments/environment.js";
import type { CellMinimum } from "./cell-minimum.js";
import type { Cell } from "./cell.js";

/** A smaller cell proves nothing, so this minimum applies even on a slow machine. */
export const shortMinimum: CellMinimum = { sections: 200, faults: 3 };

/** Only the long run injects these faults. The packages' own tests cover the same behaviour. */
const skippedFaults = ["read-only", "pooler-filled", "publish-denied", "requests-late", "surge", "near-member-killed"];

/** On the other setups, workers only acquire and release, which completes more sections in the few seconds of a cell. */
const wholeApiSetups = new Set(["postgres", "redis-handoff", "redis-hot", "sqlite"]);

/** Returns the environment without the faults and calls that the short run skips. */
export function forShortRun(environment: Environment): Environment {
  const basicWorkers = wholeApiSetups.has(environment.name) ? 0 : environment.entries.length;
  return { ...environment, skippedFaults, basicWorkers };
}

/**
 * The cells of the short run in CI, by setup. Every safety-critical line of code has a cell or a test that fails
 * without it, which `sabotage.mjs` verifies. Setups start in this order, so those with several cells come first.
 */
export const shortCells: Readonly<Record<string, readonly Cell[]>> = {
  redis: [
    { nemesis: "none", seconds: 6 },
    { nemesis: "holder-paused", seconds: 16 },
    { nemesis: "replies-frozen,holder-paused", seconds: 16 },
    { nemesis: "late-then-frozen", seconds: 16 },
    { nemesis: "killed-unheard", seconds: 16 },
    { nemesis: "select-denied", seconds: 8 },
    { nemesis: "answers-slow", seconds: 12 },
    { nemesis: "all", seconds: 16 },
  ],
  "redis-handoff": [{ nemesis: "holder-killed,holder-paused,clock-back", seconds: 14 }],
  "redis-hot": [{ nemesis: "all", seconds: 16 }],
  "postgres-hot": [{ nemesis: "all", seconds: 16 }],
  "redis-tickets": [{ nemesis: "all", seconds: 14 }],
  "postgres-tickets": [{ nemesis: "all", seconds: 14 }],
  zookeeper: [
    { nemesis: "none", seconds: 10 },
    { nemesis: "waiter-killed", seconds: 16 },
    { nemesis: "follower-cut-off", seconds: 16 },
    { nemesis: "two-leaders", seconds: 20 },
    { nemesis: "all", seconds: 20 },
  ],
  mariadb: [
    { nemesis: "summer-time-ends,summer-time-begins", seconds: 14 },
    { nemesis: "all", seconds: 20 },
  ],
  "redis-quorum": [{ nemesis: "all", seconds: 20 }],
  "redis-sentinel": [{ nemesis: "promoted-behind", seconds: 20 }],
  "redis-crashes": [{ nemesis: "crashed", seconds: 20 }],
  "redis-quorum-old": [{ nemesis: "member-forgets", seconds: 20 }],
  "redis-cluster": [{ nemesis: "all", seconds: 16 }],
  "zookeeper-handoff": [{ nemesis: "holder-killed,holder-paused", seconds: 14 }],
  postgres: [{ nemesis: "all", seconds: 20 }],
  "postgres-handoff": [{ nemesis: "holder-killed,holder-paused,clock-back", seconds: 14 }],
  "postgres-for-update": [{ nemesis: "all", seconds: 16 }],
  "postgres-advisory": [{ nemesis: "all", seconds: 16 }],
  "postgres-pgbouncer": [{ nemesis: "all", seconds: 14 }],
  "postgres-roles": [{ nemesis: "none", seconds: 6 }],
  "postgres-search-path": [{ nemesis: "search-path-set", seconds: 8 }],
  "mariadb-for-update": [{ nemesis: "all", seconds: 14 }],
  "mariadb-advisory": [{ nemesis: "all", seconds: 14 }],
  "migration-postgres-start": [{ nemesis: "redis-link-frozen", seconds: 14 }],
  sqlite: [{ nemesis: "all", seconds: 12 }],
  // Last, because majority writes on three members complete too few sections while other cells use the processors.
  "mongodb-replica-set": [{ nemesis: "primary-killed,primary-paused,primary-partitioned", seconds: 30 }],
};
