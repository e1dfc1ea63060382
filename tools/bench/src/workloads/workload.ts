/** The work that callers repeat. It is the same for all subjects. */
export interface Load {
  readonly task: "load";
  /** Number of processes. Default 1. */
  readonly processes?: number;
  /** Clients of a process, each with connections of its own. Default 1. */
  readonly clients?: number;
  /** Callers of a client, each of which waits for its lock, holds it and gives it back. */
  readonly callers: number;
  /** `own`: each caller has a key that nobody else wants. `one`: all want the same. */
  readonly keys: "own" | "one";
  /** ms for which a lock is held. Default 0. */
  readonly hold?: number;
  /** Nine of ten callers read. */
  readonly readers?: boolean;
  /** ms that each request takes longer on its way to the server. */
  readonly delay?: number;
  /** `killed`: one of several servers was killed, for good. `paused`: as many stand still as a majority can spare. */
  readonly fault?: "killed" | "paused";
}

/** Many locks that are held and renewed, or many callers that wait, each for a key of its own. */
export interface Standing {
  readonly task: "holds" | "waiters";
  readonly count: number;
}

/** The start of a program, until it holds its first lock. */
export interface FirstLock {
  readonly task: "first-lock";
}

/** A kind of work that is measured. */
export interface Workload {
  readonly name: string;
  readonly title: string;
  /** True if each measurement has a new process, which nothing has warmed up. */
  readonly fresh?: boolean;
  /** True if one round tells enough, because it is long or has many callers. */
  readonly once?: boolean;
  /** Default: every subject that can. */
  readonly only?: "dlock";
  readonly work: Load | Standing | FirstLock;
}
