import type { Figures } from "../report/figures.js";
import type { FirstLock, Load, SteadyState } from "../workloads/workload.js";
import type { LoadSample, Timing } from "./measuring-window.js";

/** Identifies the subject that a worker measures. The worker receives it as JSON in its first argument. */
export interface WorkerSubject {
  readonly comparison: string;
  readonly subject: string;
  /** The URL of the module @dlock/core in another build. */
  readonly core?: string | undefined;
}

/** One measurement. */
export interface Job<Work> {
  readonly url: string;
  /** The key that all callers contend for, or the prefix of their own keys. */
  readonly key: string;
  readonly work: Work;
}

/**
 * The methods that the main process calls in a worker. A load has three steps, so that all processes start together and
 * so that connecting and disconnecting count neither as CPU time nor as requests.
 */
export interface WorkerMethods {
  connect(job: Job<Load>): Promise<void>;
  run(timing: Timing): Promise<LoadSample>;
  disconnect(): Promise<void>;
  countRoundTrips(url: string, key: string, roundTripMs: number): Promise<Figures>;
  /** Measures any other kind of work. */
  measure(job: Job<SteadyState | FirstLock>): Promise<Figures>;
}

export interface WorkerRequest {
  readonly method: keyof WorkerMethods;
  readonly args: readonly unknown[];
}

export type WorkerReply = { readonly value: unknown } | { readonly error: string };
