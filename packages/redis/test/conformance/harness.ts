import type { Harness } from "@dlock/conformance";
import type { Guarantees } from "@dlock/core";

export const guarantees: Guarantees = {
  exclusion: "server",
  failover: "may-forget",
  fencing: "unless-data-and-clock-lost",
  alive: "lease",
  order: "fifo",
  waiting: "push",
  modes: ["exclusive", "shared", "semaphore"],
};

/** The harness of every deployment has these. A dead waiter costs a claim window: 1 500 ms at most. */
export const fifo: Pick<Harness, "guarantees" | "offers" | "timing"> = {
  guarantees,
  offers: [
    "inspect",
    "list",
    "forceRelease",
    "revoke",
    "evict",
    "raise",
    "downgrade",
    "transfer",
    "takeOver",
    "tryAfter",
    "received",
    "missingAtRelease",
  ],
  timing: { ttl: 500, slack: 500, deadWaiter: 1_600, idle: 0 },
};

/** For a quorum of servers: it has no queue. The first call to a server takes longer, because it has to connect. */
export const quorumHarness: Pick<Harness, "guarantees" | "offers" | "timing"> = {
  guarantees: { ...guarantees, exclusion: "quorum", order: "none", waiting: "poll", modes: ["exclusive", "shared"] },
  offers: ["inspect", "list", "forceRelease", "revoke", "evict", "raise", "waitTurn", "missingAtRelease"],
  timing: { ttl: 600, slack: 600, idle: 0 },
};

interface Side {
  keys(pattern: string): Promise<string[]>;
}

/** The token counters, of which at most one per slot stays, and a quorum's two keys per namespace. */
const belongsToNoLock = /\}\0dlock:(?:fence$|first-seen$|(?:member|quorums):2:)/;

/** Resolves with all keys that belong to a lock. */
export async function residueOf(servers: readonly Side[]): Promise<string[]> {
  const keys = await Promise.all(servers.map((server) => server.keys("*")));
  return keys.flat().filter((key) => !belongsToNoLock.test(key));
}
