import type { Link } from "@dlock/testbed";
import type { Random } from "@dlock/testbed/random";
import type { WorkerPool } from "../workers/worker-pool.js";

/** A fault that can be injected into processes, links or servers. */
export interface Fault {
  readonly name: string;
  /** True if the backend may forget acknowledged holds after it, according to its guarantees or its documentation. */
  readonly forgets?: true;
  /** True if the last tokens are deleted. From then on the backend derives tokens from the clock. */
  readonly losesTokens?: true;
  /** True if it moves the clock. Together with `losesTokens`, tokens may then repeat. */
  readonly movesClock?: true;
  /**
   * True if it ends connections. Client and server hear of that at the same time, so a lock that lives by a connection may be granted to the
   * next one while the news travels.
   */
  readonly endsConnections?: true;
  /** The same for a fault that ends connections only when it is healed. */
  readonly endsConnectionsLast?: true;
  /** True if sessions of dead clients do not age while it lasts. Their timeout begins anew after it, because the leader's clock counts. */
  readonly keepsSessions?: true;
  /** True if no hold that is renewed may be lost, because every request is answered well within a ttl. */
  readonly sparesHolds?: true;
  /** Time in ms for which a waiter that dies meanwhile may delay the others, where that is longer than the environment says. */
  readonly deadWaiter?: number;
  /** True if its effect is over at once. */
  readonly brief?: true;
  /** True if it must sometimes last longer than a ttl to do harm, however long that is. */
  readonly outlasts?: true;
  /** Injects the fault. Resolves with a function that heals it, or with undefined if there was no target. Rejects if it had no effect. */
  strike(scene: Scene): Promise<Heal | undefined>;
}

/** Heals a fault. */
export interface Heal {
  /** Resolves with false if it turned out that the fault had hit nothing. */
  (): Promise<unknown>;
  /** Describes what was done, if that was chosen at random. */
  readonly what?: string;
}

/** The targets of a fault. */
export interface Scene {
  readonly random: Random;
  readonly workers: WorkerPool;
  readonly environment: FaultSite;
  /** Time in ms until the fault is healed. */
  readonly lasts: number;
}

/** Links to one server or to several that are disturbed together. */
export type ClientLink = Omit<Link, "port">;

/** The part of an environment that faults of processes and links need. */
export interface FaultSite {
  /** The links of the workers, in the order of the workers; empty if there is no network. */
  readonly clientLinks: readonly ClientLink[];
  /** The ttl of every hold in ms. */
  readonly ttl: number;
  /** True if requests wait for one of a few connections that serve one request at a time. */
  readonly queues?: true;
}
