import type { ServerName } from "../servers/start-server.js";
import type { Subject } from "./subject.js";

/** Subjects that are measured in turns, on one server. */
export interface Comparison {
  readonly name: string;
  readonly title: string;
  readonly server: ServerName;
  /** The names of the workloads that RESULTS.md shows. */
  readonly workloads: readonly string[];
  /** The names of workloads for tuning, which run only if `--workload` selects them. */
  readonly extras?: readonly string[];
  /** The first subject is the baseline of the printed ratios. */
  readonly subjects: readonly [Subject, ...Subject[]];
}
