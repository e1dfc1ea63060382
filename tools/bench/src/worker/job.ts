import type { Figures } from "../report/figures.js";
import type { FirstLock, Load, Standing } from "../workloads/workload.js";
import type { LoadSample } from "./measuring-window.js";
import type { Times } from "./run-load.js";

/** Whom a worker measures; the first argument of its program, as JSON. */
export interface WorkerSubject {
  readonly comparison: string;
  readonly subject: string;
  /** URL of the module @dlock/core of another build. */
  readonly core?: string | undefined;
}

/** One measurement, as a worker is told. */
export interface Job extends Times {
  readonly url: string;
  readonly key: string;
  readonly work: Load | Standing | FirstLock;
}

/** The answer of a worker. */
export type JobResult = { readonly sample: LoadSample } | { readonly figures: Figures } | { readonly error: string };
