import type { Link } from "@dlock/testbed";
import type { Random } from "@dlock/testbed/random";
import type { LossPromise } from "../history/incident.js";
import type { WorkerPool } from "../workers/worker-pool.js";

/** A fault that can be injected into processes, links or servers. */
export interface Fault {
  readonly name: string;
  /** True if the guarantees or the manual allow the backend to forget acknowledged holds after this fault. */
  readonly mayForgetHolds?: true;
  /** What holds although the backend forgets. It does not apply if another fault is injected at the same time. */
  readonly promise?: LossPromise;
  /** True if the fault deletes the last fencing tokens. The backend then derives new tokens from its clock. */
  readonly losesTokens?: true;
  /** True if the fault moves the clock. In combination with `losesTokens`, tokens may then repeat. */
  readonly movesClock?: true;
  /**
   * True if the fault closes connections. The client and the server find out at about the same time, so a lock that
   * ends with its connection may be granted again just before its holder notices.
   */
  readonly endsConnections?: true;
  /** Like `endsConnections`, for a fault that closes connections only when it is healed. */
  readonly endsConnectionsOnHeal?: true;
  /**
   * True if the sessions of dead clients do not expire during the fault. Their timeouts restart afterwards, because the
   * leader measures them.
   */
  readonly pausesSessionExpiry?: true;
  /** True if no automatically renewed hold may be lost, because every request gets its reply well within a ttl. */
  readonly mustKeepHolds?: true;
  /** True if the fault makes calls that have to succeed, so that `two-at-once` must not add another fault. */
  readonly runsAlone?: true;
  /** How long a waiter that dies during the fault may delay the others, if that exceeds the environment's value. */
  readonly deadWaiterDelayMs?: number;
  /** True if the fault is a single event, which the nemesis heals almost immediately. */
  readonly isInstant?: true;
  /**
   * True if the fault is harmful only when it outlasts a ttl. Its duration is then based on the ttl instead of
   * `timeScaleMs`.
   */
  readonly scalesWithTtl?: true;
  /**
   * Injects the fault. Resolves with a function that heals it, or with `undefined` if there was no target. Rejects if
   * the injection had no effect.
   */
  inject(context: FaultContext): Promise<Heal | undefined>;
}

/** Heals a fault. */
export interface Heal {
  /** Resolves with false if the fault turned out to have had no effect. */
  (): Promise<unknown>;
  /** Describes the variant of the fault, if it was chosen at random. */
  readonly variant?: string;
  /** The names of the workers whose links the fault leaves alone, so that it excuses none of their overlaps. */
  readonly spared?: readonly string[];
}

/** Everything that a fault needs in order to choose its target. */
export interface FaultContext {
  readonly random: Random;
  readonly workers: WorkerPool;
  readonly environment: FaultSite;
  /** The time until the fault is healed. */
  readonly durationMs: number;
}

/** The TCP proxies between one worker and its servers. A fault disturbs all of them together. */
export type ClientLink = Omit<Link, "port">;

/** The part of an environment that process faults and link faults need. */
export interface FaultSite {
  /** One link per worker, in the order of the workers. Empty if the setup has no proxies. */
  readonly clientLinks: readonly ClientLink[];
  /** The ttl of every hold, in milliseconds. */
  readonly ttl: number;
  /** True if requests queue for a small pool of connections, each of which serves one request at a time. */
  readonly queuesRequests?: true;
  /** The number of calls in a surge, if the default would not keep this backend busy for several seconds. */
  readonly surgeCalls?: number;
}
