import type { LockMode } from "../contract/claim-request.js";
import type { FencingToken } from "../contract/fencing-token.js";
import type { ProviderNotice } from "../contract/provider.js";
import type { LockLostError } from "../errors/errors.js";

/** Identifies the call that an event belongs to. */
export interface CallInfo {
  /** The full key, including the prefix. */
  readonly key: string;
  /** The call's `owner` option, which is `host:pid` by default. */
  readonly owner: string;
  /** `"shared"` for a read lock, otherwise `"exclusive"`. */
  readonly mode: LockMode;
}

/** Identifies the hold that an event belongs to. */
export interface HoldInfo extends CallInfo {
  /** The hold's token, which tells it apart from other holds of the same key. */
  readonly fencingToken: FencingToken;
}

/**
 * The events of `Locks`, by name. Durations are in milliseconds. `JSON.stringify` writes an event's fencing token as a
 * decimal string.
 */
export interface LockEvents {
  /** The lock was not free on the first attempt. The call now waits, or returns if it is a non-blocking call. */
  contended: CallInfo;
  /** A call acquired the lock. `waited` is how long that took. */
  acquired: HoldInfo & {
    /** Milliseconds from the call to the grant. */
    readonly waited: number;
  };
  /**
   * A call ended without the lock because it timed out, its signal aborted, `close` was called, or the backend failed.
   */
  abandoned: CallInfo & {
    /** Milliseconds from the call until it gave up. */
    readonly waited: number;
    /** The value that the call rejected with. */
    readonly reason: unknown;
  };
  /** The backend confirmed a renewal. `took` is the round-trip time. */
  renewed: HoldInfo & {
    /** The round-trip time of the renewal, in milliseconds. */
    readonly took: number;
  };
  /** A renewal failed. dlock retries while the lock is still known to be held, which is for another `remaining` ms. */
  renewFailed: HoldInfo & {
    /** Why the renewal failed, such as a timeout or a broken connection. */
    readonly error: unknown;
    /** Milliseconds until the lock is lost, unless a retry succeeds. */
    readonly remaining: number;
  };
  /**
   * The lock may have expired or been taken away before its holder released it. If the release or `Lock.expireIn`
   * discovers that, this event replaces `released`.
   */
  lost: HoldInfo & {
    /** Milliseconds from the grant to the loss. */
    readonly heldFor: number;
    /** The error with which the lock's `signal` aborts, unless a job or a cooldown found the loss at its end. */
    readonly reason: LockLostError;
  };
  /**
   * The backend confirmed a release. `took` is the duration of the release, and is included in `heldFor`. After
   * `Lock.expireIn`, `expiresIn` is the time until the backend lets the lock expire.
   */
  released: HoldInfo & {
    /** Milliseconds from the grant to the end of the release. */
    readonly heldFor: number;
    /** The duration of the release, in milliseconds. */
    readonly took: number;
    /** Milliseconds until the backend lets the lock expire. Only set after `Lock.expireIn`. */
    readonly expiresIn?: number | undefined;
  };
  /** The backend did not confirm a release. The lock expires after its ttl at the latest. */
  releaseFailed: HoldInfo & {
    /** Milliseconds from the grant until the release failed. */
    readonly heldFor: number;
    /** Milliseconds spent on the release. */
    readonly took: number;
    /** Why the release was not confirmed. It may still have taken effect. */
    readonly error: unknown;
  };
  /** A request to the backend failed, and the call keeps waiting. */
  backendFailed: CallInfo & {
    /** The error of the request, which dlock retries. */
    readonly error: unknown;
  };
  /**
   * A call to `once` or `runNow` has finished. `took` is its duration. `outcome` is `"ran"` if this process ran the
   * task, and `"skipped"` if the lock was not free. It is `"failed"` if the call rejected with `error`, because the
   * task threw, the backend failed, or the lock was lost.
   */
  tickEnded: Pick<CallInfo, "key" | "owner"> & {
    /** Whether this process ran the task, found the lock taken, or failed. */
    readonly outcome: "ran" | "skipped" | "failed";
    /** The duration of the whole call, including the task, in milliseconds. */
    readonly took: number;
    /** The milliseconds between this tick and the next. Only set if this process ran the task, and the period is known. */
    readonly period?: number | undefined;
    /** True if the call was skipped behind a run whose task has thrown. Only set if that run could record its failure. */
    readonly followsFailure?: boolean | undefined;
    /** The value that the call rejected with. Only set if `outcome` is `"failed"`. */
    readonly error?: unknown;
  };
  /**
   * A message for operators: a notice from the backend, a note on which configuration file was used or ignored, or a
   * warning that a call is waiting for a lock that its own process holds. Alert if its `severity` is `"critical"`.
   */
  warning: ProviderNotice;
}

/** The name of an event. */
export type LockEventName = keyof LockEvents;
/** A listener for one event. It may be async. If it throws or rejects, dlock emits a process warning. */
export type LockListener<Name extends LockEventName> = (event: LockEvents[Name]) => void;
/** Listeners, keyed by event name. */
export type LockListeners = { readonly [Name in LockEventName]?: LockListener<Name> | undefined };
