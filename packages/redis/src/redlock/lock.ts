import type { Settings } from "./settings.js";
import type { ExecutionResult, ExecutionStats } from "./stats.js";

/** The calls of a `Redlock` that its locks make. */
export interface LockCalls {
  release(lock: Lock): Promise<ExecutionResult>;
  extend(lock: Lock, duration: number, settings?: Partial<Settings> | Callback<Lock>): Promise<Lock>;
  unlock(lock: Lock, callback?: Callback<void>): Promise<void>;
}

/** The `Redlock` of a lock. redlock.ts adds the members of that class, because an import here would be circular. */
export interface LockOwner {}

type Votes = readonly Promise<ExecutionStats>[];

/** A lock on some resources, as redlock 4 and 5 have it. */
export class Lock {
  readonly redlock: LockOwner & LockCalls;
  readonly resources: string[];
  /** The random text that stands for this lock on every server. */
  readonly value: string;
  /** The votes of each try; of `lock()`, the number of tries. The type lets programs for redlock 5 use the array without a check. */
  readonly attempts: Votes | (Votes & number);
  /** The time, as of `Date.now()`, at which the lock ends; 0: it was given up. */
  expiration: number;

  constructor(redlock: LockCalls, resources: string[], value: string, attempts: Votes | number, expiration: number) {
    this.redlock = redlock as LockOwner & LockCalls;
    this.resources = typeof resources === "string" ? [resources] : resources;
    this.value = value;
    // Only redlock 4 takes a string or four arguments, and it has the expiration before the attempts.
    const isOfVersion4 = typeof attempts === "number" && (typeof resources === "string" || expiration === undefined);
    this.attempts = (isOfVersion4 ? (expiration ?? 0) : attempts) as Votes;
    this.expiration = isOfVersion4 ? attempts : expiration;
  }

  /** The resources as redlock 4 names them. */
  get resource(): string[] {
    return this.resources;
  }

  release(): Promise<ExecutionResult> {
    return this.redlock.release(this);
  }

  /** Resolves with the extended lock: a new object after `acquire` with an array of resources, and otherwise this one. */
  extend(duration: number, callback?: Callback<Lock>): Promise<Lock> {
    return this.redlock.extend(this, duration, callback);
  }

  unlock(callback?: Callback<void>): Promise<void> {
    return this.redlock.unlock(this, callback);
  }
}

/** The last argument of the calls of redlock 4. */
export type Callback<Value> = (error: Error | null, value?: Value) => void;
