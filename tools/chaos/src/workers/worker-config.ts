import { randomBytes } from "node:crypto";
import type { BackendEntry } from "./backend-entry.js";
import type { DefectName } from "./defect.js";

/** The settings that a worker process receives as its argument. */
export interface WorkerConfig {
  readonly proc: string;
  readonly entry: BackendEntry;
  readonly folder: string;
  readonly seed: number;
  readonly keys: Keys;
  /** The ttl of the locks, in milliseconds. */
  readonly ttl: number;
  /** The duration of a long hold is a random multiple of this. */
  readonly timeScaleMs: number;
  /** The number of concurrent attempts. */
  readonly loops: number;
  /** How many consecutive hand-offs the process may make. By default, there are none. */
  readonly localHandoffs?: number | undefined;
  /** If true, nearly all callers of the worker share a claim and hold the lock briefly. */
  readonly hasHotKey?: boolean | undefined;
  /** If true, the worker takes many keys at once, so that the attempts share requests. */
  readonly usesBatches?: boolean | undefined;
  /** If true, the worker passes each exclusive lock through a ticket, or holds it under an id. */
  readonly usesTickets?: boolean | undefined;
  /** If true, the worker also extends, downgrades, forces releases, runs a job and locks in transactions. */
  readonly usesWholeApi?: boolean | undefined;
  /** If true, the worker does not lock in transactions, even with `usesWholeApi`. */
  readonly skipsTransactions?: boolean | undefined;
  /** A deliberate bug to add to the provider. */
  readonly defect?: DefectName | undefined;
}

/** The keys of a campaign, by kind of lock. */
export interface Keys {
  readonly exclusive: readonly string[];
  /** Used by readers and writers. */
  readonly shared: readonly string[];
  /** Used as semaphores. */
  readonly limited: readonly string[];
  /** Held for many ttls, so that a late renewal or extension finds its lock still held. */
  readonly longHeld: readonly string[];
  /** The key of the scheduled job. */
  readonly job: string;
}

/** Creates unique keys, so that leftovers of an earlier campaign cannot affect this one. */
export function keysFor(modes: readonly string[], exclusive = 6): Keys {
  const name = randomBytes(3).toString("hex");
  const createKeys = (kind: string, count: number): string[] =>
    Array.from({ length: count }, (_, n) => `${name}-${kind}${n}`);
  return {
    exclusive: createKeys("x", exclusive),
    shared: modes.includes("shared") ? createKeys("s", 2) : [],
    limited: modes.includes("semaphore") ? createKeys("l", 2) : [],
    longHeld: createKeys("long", 4),
    job: `${name}-job`,
  };
}

/** Returns true for the keys that workers compete for, and false for those of jobs, bursts and helper locks. */
export function isContendedKey(key: string): boolean {
  return /^[\da-f]{6}-[xsl]\d+$/.test(key);
}

export const limit = 3;

/** Calls on free keys, each of which holds its lock for `holdMs`. */
export interface Burst {
  readonly calls: number;
  readonly holdMs: number;
  /** The time between the starts of two calls. By default, all calls start at once. */
  readonly intervalMs?: number;
  /** By default, the calls have no timeout. */
  readonly waitTimeout?: number;
}

/** A command for a running worker. */
export type WorkerCommand =
  /** Makes the worker inject the fault into itself the next time that it holds or waits for a lock. */
  | { readonly command: "strike"; readonly selfFault: SelfFault; readonly target: "holder" | "waiter" }
  /** Cancels a pending `strike`. */
  | { readonly command: "spare" }
  /** Starts the bursts in this order. The worker reports `settled` when all their calls have. */
  | { readonly command: "burst"; readonly bursts: readonly Burst[] }
  /** Sets the fraction of long holds. */
  | { readonly command: "mix"; readonly longHoldFraction: number }
  /** Makes the worker finish its attempts and exit. */
  | { readonly command: "leave" }
  /** A register's reply to a write. */
  | { readonly command: "took"; readonly id: number; readonly accepted: boolean };

/**
 * A fault that a worker injects into itself:
 *
 * - `stop` and `kill` send SIGSTOP and SIGKILL.
 * - `block` blocks the event loop for `ms`.
 * - `fill` keeps all connections of the application's pool busy for `ms`.
 * - `stutter` repeatedly blocks the event loop for `each` milliseconds, until `ms` have passed.
 */
export type SelfFault =
  | { readonly how: "stop" | "kill" }
  | { readonly how: "block" | "fill"; readonly ms: number }
  | { readonly how: "stutter"; readonly ms: number; readonly each: number };

/** A message from a worker. */
export type WorkerMessage =
  | { readonly report: "ready" | "settled" | "left" }
  /** The worker is about to inject the fault into itself. */
  | { readonly report: "struck" }
  /** The worker has entered a critical section that does not write. */
  | { readonly report: "read"; readonly hold: string }
  | {
      readonly report: "write";
      readonly id: number;
      readonly register: "fenced" | "unfenced";
      readonly hold: string;
      readonly key: string;
      readonly token: string;
    };
