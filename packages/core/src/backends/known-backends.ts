// Written by tools/scripts/generate/guarantees.mjs from the providers themselves: "npm run generate".
import type { Feature } from "../contract/features.js";
import type { Guarantees } from "../contract/guarantees.js";

const table = [
  ["memory", "process", "none", "lease", "fifo", "push", ["exclusive", "shared", "semaphore"]],
  ["redis", "server", "may-forget", "lease", "fifo", "push", ["exclusive", "shared", "semaphore"]],
  ["redis+sentinel", "server", "may-forget", "lease", "fifo", "push", ["exclusive", "shared", "semaphore"]],
  ["redis+cluster", "server", "may-forget", "lease", "fifo", "push", ["exclusive", "shared", "semaphore"]],
  ["redis+quorum", "quorum", "may-forget", "lease", "none", "poll", ["exclusive", "shared"]],
  ["zookeeper", "consensus", "keeps", "session", "fifo", "push", ["exclusive", "shared", "semaphore"]],
  ["postgres advisory", "server", "may-forget", "connection", "none", "push", ["exclusive", "shared"]],
  ["postgres for-update", "server", "may-forget", "connection", "none", "push", ["exclusive", "shared"]],
  ["postgres version", "server", "may-forget", "lease", "none", "poll", ["exclusive", "shared", "semaphore"]],
  ["mysql advisory", "server", "may-forget", "connection", "none", "push", ["exclusive"]],
  ["mysql for-update", "server", "may-forget", "connection", "none", "push", ["exclusive", "shared"]],
  ["mysql version", "server", "may-forget", "lease", "none", "poll", ["exclusive", "shared", "semaphore"]],
  ["mongodb", "server", "none", "lease", "fifo", "poll", ["exclusive", "shared", "semaphore"]],
  ["mongodb replica set", "consensus", "keeps", "lease", "fifo", "poll", ["exclusive", "shared", "semaphore"]],
  ["sqlite", "host", "none", "lease", "none", "poll", ["exclusive", "shared", "semaphore"]],
] as const;

const missing: Readonly<Record<string, readonly Feature[]>> = {
  "redis+quorum": ["semaphores", "tickets", "downgrade", "wantedSignal"],
  zookeeper: ["cooldowns", "tickets"],
  "postgres advisory": ["semaphores", "cooldowns", "tickets", "wantedSignal"],
  "postgres for-update": ["semaphores", "cooldowns", "tickets", "downgrade", "wantedSignal"],
  "mysql advisory": ["readers", "semaphores", "cooldowns", "tickets", "downgrade", "wantedSignal"],
  "mysql for-update": ["semaphores", "cooldowns", "tickets", "downgrade", "wantedSignal"],
  sqlite: ["wantedSignal"],
};

/** The guarantees and the missing features of every kind of backend that dlock knows. */
export const knownBackends: readonly {
  readonly name: string;
  readonly guarantees: Guarantees;
  readonly lacks: readonly Feature[];
}[] = table.map(([name, exclusion, failover, alive, order, waiting, modes]) => ({
  name,
  lacks: missing[name] ?? [],
  guarantees: { exclusion, failover, fencing: "unless-data-and-clock-lost", alive, order, waiting, modes },
}));
