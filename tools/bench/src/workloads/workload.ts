/** Callers that acquire, hold and release a lock in a loop. */
export interface Load {
  readonly task: "load";
  /** The number of processes. The default is 1. */
  readonly processes?: number;
  /** The number of clients per process, each with its own connections. The default is 1. */
  readonly clients?: number;
  /** The number of concurrent callers per client. */
  readonly callers: number;
  /** With `own`, each caller has its own key. With `one`, all callers contend for the same key. */
  readonly keys: "own" | "one";
  /** How long a caller holds the lock. The default is 0. */
  readonly holdMs?: number;
  /** True if nine out of ten callers take a shared lock. */
  readonly readers?: boolean;
  /** `killed` kills one of several servers permanently. `paused` pauses the largest possible minority. */
  readonly fault?: "killed" | "paused";
}

/** Many locks that are held and renewed, or many callers that each wait for a different key. */
export interface SteadyState {
  readonly task: "holds" | "waiters";
  readonly count: number;
}

/** The time from the start of a program until it holds its first lock. */
export interface FirstLock {
  readonly task: "first-lock";
}

/** The work that every subject does in one measurement. */
export interface Workload {
  readonly name: string;
  readonly title: string;
  /** True if the clients reach the server through a simulated network with a 1 ms round trip. */
  readonly network?: boolean;
  /** True if each measurement starts a new process, without a warm-up. */
  readonly fresh?: boolean;
  /** True if one round is enough, because it is long or has many callers. */
  readonly once?: boolean;
  /** By default, every subject that supports the work takes part. */
  readonly only?: "dlock";
  readonly work: Load | SteadyState | FirstLock;
}
