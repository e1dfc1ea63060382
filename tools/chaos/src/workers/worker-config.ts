import { randomBytes } from "node:crypto";
import type { BackendEntry } from "./backend-entry.js";
import type { DefectName } from "./defect.js";

/** Settings that a worker process gets when it starts. */
export interface WorkerConfig {
  readonly proc: string;
  /** The backend that keeps the locks. */
  readonly entry: BackendEntry;
  readonly folder: string;
  readonly seed: number;
  readonly keys: Keys;
  /** The ttl of the locks in ms. */
  readonly ttl: number;
  /** Time in ms on which the length of long holds is based. */
  readonly timeScale: number;
  /** Number of attempts that run at the same time. */
  readonly loops: number;
  /** The callers of the process hand a lock on among themselves so many times; default: they do not. */
  readonly localHandoffs?: number | undefined;
  /** If true, the worker passes each exclusive lock through a ticket before it uses it. */
  readonly usesTickets?: boolean | undefined;
  /** The defect of the provider; default: none. */
  readonly defect?: DefectName | undefined;
}

/** The keys of a campaign, by the kind of lock that they are used for. */
export interface Keys {
  readonly exclusive: readonly string[];
  /** Used by readers and writers. */
  readonly shared: readonly string[];
  readonly limited: readonly string[];
}

/** Makes new keys, so that nothing from an earlier campaign counts. */
export function keysFor(modes: readonly string[], exclusive = 6): Keys {
  const name = randomBytes(3).toString("hex");
  const some = (kind: string, count: number): string[] =>
    Array.from({ length: count }, (_, n) => `${name}-${kind}${n}`);
  return {
    exclusive: some("x", exclusive),
    shared: modes.includes("shared") ? some("s", 2) : [],
    limited: modes.includes("semaphore") ? some("l", 2) : [],
  };
}

/** The limit of all semaphores. */
export const limit = 3;

/** A command for a running worker. */
export type WorkerCommand =
  | { readonly command: "strike"; readonly selfFault: SelfFault; readonly target: "holder" | "waiter" }
  /** Cancels `strike`. */
  | { readonly command: "spare" }
  /** Sets the share of long holds. */
  | { readonly command: "mix"; readonly long: number }
  | { readonly command: "leave" }
  /** The answer of a register to a write. */
  | { readonly command: "took"; readonly id: number; readonly accepted: boolean };

/**
 * A fault that a worker causes in itself: SIGSTOP, SIGKILL, an event loop that is blocked for `ms`, one that is blocked for `each` ms
 * again and again during `ms`, or a pool whose connections are all busy for `ms`.
 */
export type SelfFault =
  | { readonly how: "stop" | "kill" }
  | { readonly how: "block" | "fill"; readonly ms: number }
  | { readonly how: "stutter"; readonly ms: number; readonly each: number };

/** A message from a worker. */
export type WorkerMessage =
  | { readonly report: "ready" | "left" }
  /** The worker is about to cause the fault in itself. */
  | { readonly report: "struck" }
  /** The worker is in a section that writes nothing. */
  | { readonly report: "read"; readonly hold: string }
  | {
      readonly report: "write";
      readonly id: number;
      readonly register: "fenced" | "unfenced";
      readonly hold: string;
      readonly key: string;
      readonly token: string;
    };
