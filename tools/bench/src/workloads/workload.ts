/** Callers that acquire, hold and release a lock in a loop. */
export interface Load {
  readonly task: "load";
  /** The number of processes. The default is 1. */
  readonly processes?: number;
  /** The number of clients per process, each with its own connections. The default is 1. */
  readonly clients?: number;
  /** The number of concurrent callers per client. */
  readonly callers: number;
  /**
   * With `new`, each lock has a new key. With `reused`, each caller keeps its own. With `one`, all share a key. With
   * `ten`, each set is drawn at random from ten keys that all share.
   */
  readonly keys: "new" | "reused" | "one" | "ten";
  /** If set, each call locks a set of this many keys. */
  readonly setSize?: number;
  /** The mean hold time. Holds vary evenly from 1 ms up, because equal ones suit clients that predict a release. */
  readonly holdMs?: number;
  /** True if each caller takes one lock and holds it for exactly `holdMs`. The round ends with the last release. */
  readonly burst?: boolean;
  /** The callers start at random times within this period, so that those of a polling library do not move in step. */
  readonly spreadMs?: number;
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

/** The round trips until a lock is held, for a new client and for a connected one. */
interface RoundTrips {
  readonly task: "round-trips";
}

/** The work that every subject does in one measurement. */
export interface Workload {
  readonly name: string;
  readonly title: string;
  /** The round trip of a simulated network between the clients and the server. By default, they use loopback. */
  readonly roundTripMs?: number;
  /** True if each measurement starts a new process, without a warm-up. */
  readonly fresh?: boolean;
  /** True if one round is enough, because it is long or has many callers. */
  readonly once?: boolean;
  /** True if a contended round is half as long as usual, because many subjects take part. */
  readonly brief?: boolean;
  /** The kinds of subjects that take part. By default, every subject that supports the work does. */
  readonly only?: readonly ("dlock" | "bare")[];
  readonly work: Load | SteadyState | FirstLock | RoundTrips;
}
