import type { LoadSample } from "../worker/measuring-window.js";
import type { Times } from "../worker/run-load.js";
import type { Load } from "../workloads/workload.js";
import type { OpenLocker } from "./locker.js";

/** One way to lock, which workloads compare with others. */
export type Subject = NodeSubject | ForeignSubject;

interface SubjectTerms {
  readonly name: string;
  /**
   * `bare`: the statements that a lock needs at least, on the driver. `scripts`: those that dlock sends, by hand.
   * `peer`: another library.
   */
  readonly kind: "bare" | "scripts" | "dlock" | "peer";
  /** False if it fails where the lock is taken. Default true. */
  readonly waits?: boolean;
  /** False if it waits for a server that was killed or is paused. Default true. */
  readonly faults?: boolean;
}

export interface NodeSubject extends SubjectTerms {
  /** Imports what the subject needs. `core`: URL of the module @dlock/core of another build. */
  readonly load: (core?: string) => Promise<OpenLocker>;
}

/** A library for another platform. */
export interface ForeignSubject extends SubjectTerms {
  /** Starts a program that does what `runLoad` does. */
  readonly start: () => Promise<RunForeignLoad>;
}

/** Runs the callers in another program. `key` as in `runLoad`. */
export type RunForeignLoad = (url: string, load: Load, key: string, times: Times) => Promise<LoadSample>;
