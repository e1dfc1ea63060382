import type { Job } from "../worker/job.js";
import type { ConnectedLoad } from "../worker/run-load.js";
import type { Load } from "../workloads/workload.js";
import type { OpenLocker } from "./locker.js";

/** A lock implementation that the benchmarks measure. */
export type Subject = NodeSubject | ForeignSubject;

interface BaseSubject {
  readonly name: string;
  /**
   * `bare` sends the minimal statements for a lock through the driver. `scripts` sends dlock's Lua scripts without
   * dlock's client. `peer` is another lock library.
   */
  readonly kind: "bare" | "scripts" | "dlock" | "peer";
  /** False if it fails or stalls when the lock is taken. The default is true. */
  readonly canWait?: boolean;
  /** False if it waits for a server that was killed or paused. The default is true. */
  readonly toleratesFaults?: boolean;
}

export interface NodeSubject extends BaseSubject {
  /** Imports the subject's modules. `core` is the URL of the module @dlock/core in another build. */
  readonly load: (core?: string) => Promise<OpenLocker>;
}

/** A library for another platform. */
export interface ForeignSubject extends BaseSubject {
  /** Starts the program that runs the library. */
  readonly start: () => ConnectForeignLoad;
}

/** The equivalent of `connectLoad` in another program. */
export type ConnectForeignLoad = (job: Job<Load>) => Promise<ConnectedLoad>;
