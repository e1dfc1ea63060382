import type { LockMode } from "../contract/claim-request.js";
import type { FencingToken } from "../contract/fencing-token.js";
import type { ProviderNotice } from "../contract/provider.js";
import type { LockLostError } from "../errors/errors.js";

/** The call that an event is about. */
export interface CallInfo {
  /** The whole key, prefix included. */
  readonly key: string;
  readonly owner: string;
  readonly mode: LockMode;
}

/** The hold that an event is about. */
export interface HoldInfo extends CallInfo {
  readonly fencingToken: FencingToken;
}

/** The events of `Locks`, by name. All durations are ms. In JSON, the fencing token of an event is a decimal string. */
export interface LockEvents {
  /** The first answer was "not free": the caller waits, or returns if it does not wait. */
  contended: CallInfo;
  /** A call got the lock, after it `waited`. */
  acquired: HoldInfo & { readonly waited: number };
  /** A call ended without the lock: its time was over, its signal aborted, the locks were closed, or the backend failed. */
  abandoned: CallInfo & { readonly waited: number; readonly reason: unknown };
  /** The backend confirmed a renewal. `took`: from the request to the answer. */
  renewed: HoldInfo & { readonly took: number };
  /** One renewal failed. It is tried again while the hold is still certain, for `remaining` more. */
  renewFailed: HoldInfo & { readonly error: unknown; readonly remaining: number };
  /** A hold may have ended before it was given up. */
  lost: HoldInfo & { readonly heldFor: number; readonly reason: LockLostError };
  /**
   * A hold was given up, and the backend confirmed it. `expiresIn`: `Lock.expireIn` left it at the backend, where it
   * ends by itself after that time. `took`: the last part of `heldFor`, in which the backend was asked.
   */
  released: HoldInfo & { readonly heldFor: number; readonly took: number; readonly expiresIn?: number | undefined };
  /** A hold was given up, and the backend did not confirm it: it ends by its ttl at the latest. */
  releaseFailed: HoldInfo & { readonly heldFor: number; readonly took: number; readonly error: unknown };
  /** The backend failed, and the call goes on waiting. */
  backendFailed: CallInfo & { readonly error: unknown };
  /**
   * A call of `once` or `runNow` has ended, after `took`. `"ran"`: this process ran the task. `"skipped"`: the lock was not free.
   * `"failed"`: the call rejected with `error`, which is that of the task, of the backend, or of a lost lock.
   */
  tickEnded: Pick<CallInfo, "key" | "owner"> & {
    readonly outcome: "ran" | "skipped" | "failed";
    readonly took: number;
    readonly error?: unknown;
  };
  /**
   * A notice for people: of the backend, about the configuration file that was found or not taken, or about a wait for
   * a lock that this very process holds.
   */
  warning: ProviderNotice;
}

/** The name of an event. */
export type LockEventName = keyof LockEvents;
/** Hears one kind of event. */
export type LockListener<Name extends LockEventName> = (event: LockEvents[Name]) => void;
/** Listeners by the names of their events. */
export type LockListeners = { readonly [Name in LockEventName]?: LockListener<Name> | undefined };
