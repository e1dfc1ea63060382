import type { LeaderTaskOptions } from "../leader/leader-options.js";
import type { LockTerm } from "../leader/term.js";

/** The options of `leadEach`. Apart from `keys`, they are those of each key's `leader`. */
export interface LeadEachOptions extends LeaderTaskOptions {
  /**
   * The keys that need a worker, or a function that returns them, which is called again after each `retry`. While the
   * function throws or hangs, its last list stays in effect.
   */
  readonly keys: readonly string[] | (() => Iterable<string> | PromiseLike<Iterable<string>>);
}

/** The worker of one key. It runs until `term.signal` aborts, and the term ends when its promise settles. */
export type LeadEachTask = (term: LockTerm, key: string) => PromiseLike<unknown>;
