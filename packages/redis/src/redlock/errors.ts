import type { ExecutionStats } from "./stats.js";

/** A server did not do what it was asked for, because somebody else has one of the resources. */
export class ResourceLockedError extends Error {
  declare readonly name: "ResourceLockedError";

  constructor(message?: string, options?: { cause?: unknown }) {
    super(undefined, options);
    // Assigned members are enumerable, so `JSON.stringify` logs the same as with redlock 5.
    this.message = message ?? "";
    this.name = "ResourceLockedError";
  }
}

/** No majority of the servers did what they were asked for. */
export class ExecutionError extends Error {
  declare readonly name: "ExecutionError";
  /** The votes of each try. */
  declare readonly attempts: readonly Promise<ExecutionStats>[];

  constructor(message: string, attempts: readonly Promise<ExecutionStats>[]) {
    super();
    this.message = message;
    this.attempts = attempts;
    this.name = "ExecutionError";
  }
}

/** The error of the calls that redlock 4 has. */
export class LockError extends Error {
  override readonly name = "LockError";
  /** The number of tries. */
  readonly attempts: number | undefined;

  constructor(message = "Failed to lock the resource.", attempts?: number) {
    super(message);
    this.attempts = attempts;
  }
}
