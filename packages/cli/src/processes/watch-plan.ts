import type { CommandMarks } from "./process-tree.js";

/** What dlock tells its watcher, again and again, as a line of JSON. Times are those of `machineNow`. */
export interface WatchPlan {
  readonly marks: CommandMarks;
  /** When the command gets SIGTERM, unless a later plan comes; 0: dlock itself asks for the end. */
  readonly terminateAt: number;
  readonly killAt: number;
}

/** The exit status of a watcher that has ended the command because its time was over. */
export const overdueStatus = 3;
