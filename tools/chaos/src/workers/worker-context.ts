import type { LockError } from "@dlock/core";
import type { Random } from "@dlock/testbed/random";
import type { Event } from "../history/event.js";
import type { OpenedLocks } from "./backend-entry.js";
import type { WorkerConfig } from "./worker-config.js";

type WithoutOrigin<Value> = Value extends Event ? Omit<Value, "proc" | "ts"> & { readonly ts?: number } : never;

/** An event of this worker. Its time is the present, unless it has a `ts`. */
export type WorkerEvent = WithoutOrigin<Event>;

/** What the concurrent activities of a worker share. */
export interface WorkerContext {
  readonly config: WorkerConfig;
  readonly random: Random;
  readonly opened: OpenedLocks;
  readonly record: (event: WorkerEvent) => void;
  readonly isStopping: () => boolean;
}

/** Compares the code instead of using `instanceof`, because an earlier release has its own error classes. */
export function hasCode(error: unknown, code: LockError["code"]): boolean {
  return (error as LockError).code === code;
}
