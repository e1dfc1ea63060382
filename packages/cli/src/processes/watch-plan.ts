import type { CommandMarks } from "./process-tree.js";

/** The deadlines that dlock periodically sends to its watcher, as one line of JSON. Times come from `machineNow`. */
export interface WatchPlan {
  readonly marks: CommandMarks;
  /** When the command gets SIGTERM, unless a newer plan arrives first. 0 means that dlock requests termination now. */
  readonly terminateAt: number;
  readonly killAt: number;
}

/** The watcher's exit status after it has terminated the command because a deadline passed. */
export const overdueStatus = 3;
