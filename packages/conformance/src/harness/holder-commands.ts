import type { AcquireOptions, FencingToken } from "@dlock/core";
import type { OnceOptions } from "@dlock/core/recipes";

/** The commands that a holder process accepts, with their results. */
export interface HolderCommands {
  /** Acquires the lock and keeps it. The process then calls `throwIfLost` about once a millisecond. */
  acquire(key: string, options: AcquireOptions): FencingToken;
  /** Returns the current state of the hold. */
  report(): HoldReport;
  /** Releases the hold. Returns the result of `release()`. */
  release(): boolean;
  /** Acquires and releases the lock `rounds` times. Returns the time span of each critical section. */
  contend(key: string, rounds: number): readonly SectionSpan[];
  /** Calls `once`, and returns true if the task ran. For a task that hangs, it returns as soon as the task starts. */
  runOnce(key: string, options: OnceOptions, task: "returns" | "hangs"): boolean;
  /** Closes the locks and the provider, so that the process can exit. */
  leave(): void;
}

/** What a holder process knows about its hold. */
export interface HoldReport {
  /**
   * The last time at which `throwIfLost` did not throw, from `process.hrtime.bigint()`, which all processes on a host
   * share.
   */
  readonly lastStep: bigint;
  /** True once `throwIfLost` has thrown. */
  readonly lost: boolean;
}

/**
 * A critical section, from just after the grant to just before the release. Times come from `process.hrtime.bigint()`.
 */
export interface SectionSpan {
  /** The fencing token that the holder had during the section. */
  readonly token: FencingToken;
  /** When the holder entered the section, in nanoseconds. */
  readonly from: bigint;
  /** When the holder left the section, in nanoseconds. */
  readonly to: bigint;
}

/** A command sent to the holder process. */
export interface HolderRequest {
  readonly id: number;
  readonly command: keyof HolderCommands;
  readonly args: readonly unknown[];
}

/** The response to the request with the same `id`. */
export interface HolderResponse {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: { readonly code: string | undefined; readonly message: string } | undefined;
}

/** An unsolicited message with the stack of an uncaught error in the holder process. */
export interface UncaughtReport {
  readonly uncaught: string;
}
