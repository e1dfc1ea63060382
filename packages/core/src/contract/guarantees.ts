/** What a backend guarantees, in machine-readable form. A conformance test verifies each guarantee. */
export interface Guarantees {
  /** The scope within which a lock is exclusive, or the kind of agreement between servers that makes it exclusive. */
  readonly exclusion: "process" | "host" | "server" | "quorum" | "consensus";
  /** Whether an acknowledged hold survives a failover. `"none"` means that the backend has no failover. */
  readonly failover: "keeps" | "may-forget" | "none";
  /** The conditions under which each fencing token is certainly larger than all earlier ones. */
  readonly fencing: "always" | "unless-data-and-clock-lost" | "best-effort";
  /** What keeps a hold alive. Only a lease can outlive the process that holds it. */
  readonly alive: "lease" | "session" | "connection";
  /** The order in which waiters get the lock. */
  readonly order: "fifo" | "none";
  /** Whether the backend notifies a waiter that the lock may be free, or the waiter has to poll. */
  readonly waiting: "push" | "poll";
  /** The kinds of lock that the backend supports. */
  readonly modes: readonly ("exclusive" | "shared" | "semaphore")[];
}

/** The possible values of each guarantee, strongest first. */
export const guaranteeValues: {
  readonly [Guarantee in keyof Guarantees]: Guarantee extends "modes"
    ? Guarantees["modes"]
    : readonly Guarantees[Guarantee][];
} = {
  exclusion: ["consensus", "quorum", "server", "host", "process"],
  failover: ["keeps", "none", "may-forget"],
  fencing: ["always", "unless-data-and-clock-lost", "best-effort"],
  alive: ["lease", "session", "connection"],
  order: ["fifo", "none"],
  waiting: ["push", "poll"],
  modes: ["exclusive", "shared", "semaphore"],
};
