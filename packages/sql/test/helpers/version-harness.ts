import type { Harness } from "@dlock/conformance";
import type { Guarantees } from "@dlock/core";

export const guarantees: Guarantees = {
  exclusion: "server",
  failover: "may-forget",
  fencing: "unless-data-and-clock-lost",
  alive: "lease",
  order: "none",
  waiting: "poll",
  modes: ["exclusive", "shared", "semaphore"],
};

/**
 * The guarantees of the `version` strategy on any server, and the settings that its harnesses share. There is no
 * residue check: rows of free and expired keys stay for a day, so that their tokens keep increasing.
 */
export const shared: Pick<Harness, "offers" | "timing"> = {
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
    "takeOver",
    "missingAtRelease",
  ],
  // The drivers and more than a hundred conformance tests share one process, on a machine of unknown speed.
  timing: { ttl: 800, slack: 800, idle: 0 },
};
