import type { ServerName } from "../servers/start-server.js";
import type { Subject } from "./subject.js";

/** Subjects that are measured in turns, on one server. */
export interface Comparison {
  readonly name: string;
  readonly title: string;
  readonly server: ServerName;
  /** Names of workloads. */
  readonly workloads: readonly string[];
  /** The first one is what the others are compared with. */
  readonly subjects: readonly [Subject, ...Subject[]];
}
