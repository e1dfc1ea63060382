import type { ClaimRequest } from "./claim-request.js";
import type { Claim } from "./claim.js";
import type { FencingToken } from "./fencing-token.js";
import type { Guarantees } from "./guarantees.js";
import type { LockStatus } from "./lock-status.js";
import type { MemberStore } from "./member-store.js";
import type { Signal } from "./signal.js";

/**
 * The interface between core and a backend. Backends differ in only four ways: how a free lock is acquired, how a
 * waiter learns that the lock may be free, how a hold stays alive, and how it is released.
 *
 * An adapter needs only `guarantees` and `claim`. Each other member adds a feature.
 */
export interface LockProvider extends ProviderLifecycle, Inspection, ForcedRelease, CapacityHints {
  /** What this backend guarantees. Core checks the user's `require` option against it. */
  readonly guarantees: Guarantees;
  /**
   * Creates a claim. This must be synchronous and have no side effects; only the claim's methods contact the backend.
   * Throws `LockConfigError` for an unsupported mode, limit or ttl.
   */
  claim(request: ClaimRequest): Claim;
}

/** Opening and closing connections, and reporting what happens to them. */
interface ProviderLifecycle {
  /** Verifies that the backend is reachable. Rejects with `LockBackendError` if it is not. */
  readonly connect?: (() => Promise<void>) | undefined;
  /** Closes the connections that the provider opened. It must never close a client that the application passed in. */
  readonly close?: ((options?: ProviderCloseOptions) => Promise<void>) | undefined;
  /**
   * Sends the provider's notices to the listener, and returns a function that unsubscribes. `createLocks` calls it.
   * Adding the same listener again must have no effect. `Notices` from `@dlock/core/adapter` implements this.
   */
  readonly subscribeToNotices?: ((listener: (notice: ProviderNotice) => void) => () => void) | undefined;
  /** Returns the `monotonicNow` of the server's last reply, so that `dlock doctor` can tell slow from silent. */
  readonly lastReplyAt?: (() => number | undefined) | undefined;
}

/** Reading the state of the locks and of their server. */
interface Inspection {
  /** Resolves with the holders and waiters of a key. */
  readonly inspect?: ((key: string, options?: InspectOptions) => Promise<LockStatus>) | undefined;
  /**
   * Returns whether `inspect` reports the waiters for a lock with this key and limit, which `wantedSignal` depends on.
   * Without this method, core assumes that it does if `guarantees.order` is `"fifo"`.
   */
  readonly reportsWaiters?: ((key: string, limit: number) => boolean) | undefined;
  /**
   * Yields the locks that have a holder or a waiter and whose keys match the pattern, in which `*` stands for zero or
   * more characters. It must not load all locks into memory at the same time. A lock that changes hands during the
   * iteration may be skipped or appear twice.
   */
  readonly list?: ((pattern: string) => AsyncIterable<LockStatus>) | undefined;
  /** Checks the server settings that affect locking, for `dlock doctor`. It must not change anything. */
  readonly diagnose?: (() => Promise<readonly Finding[]>) | undefined;
  /** Lets a quorum with this member notice other processes whose lists of members allow a second holder. */
  readonly memberStore?: MemberStore | undefined;
}

/** Ending the holds of other clients. */
interface ForcedRelease {
  /**
   * Requests that a holder release its lock. `fencingToken` identifies the hold, as reported by `inspect`. The hold
   * remains until it is released or expires, and its claim must learn of the request by its next renewal (see
   * `BaseClaim.revoked`). Does nothing if no such hold exists.
   */
  readonly revoke?: ((key: string, fencingToken: FencingToken) => Promise<void>) | undefined;
  /** Immediately ends only the hold that `inspect` reports with this token. Does nothing if no such hold exists. */
  readonly evict?: ((key: string, fencingToken: FencingToken) => Promise<void>) | undefined;
  /**
   * Immediately ends every hold on the key, without notifying the holders first. Resolves with false if the key had no
   * holder. Later tokens must still be larger than earlier ones.
   */
  readonly forceRelease?: ((key: string) => Promise<boolean>) | undefined;
}

/** How much core may ask of the backend at the same time. */
interface CapacityHints {
  /**
   * For backends on which a process can hold only a limited number of locks at a time: returns the capacity that the
   * key counts against. Each hold and each wait counts as one. Keys that share a capacity must return the same object.
   */
  readonly capacityFor?: ((key: string) => HoldCapacity | undefined) | undefined;
  /**
   * For a provider that spreads keys over independent backends: returns an object that identifies the key's backend.
   * Core limits the requests in flight for each one separately, so that a dead backend does not block the others.
   */
  readonly backendFor?: ((key: string) => object) | undefined;
  /**
   * Returns how many attempts and releases core may have in flight on the key's backend. Default: 2,048, which suits a
   * backend that pipelines or batches its requests. One that serves only a few at a time should return a few times that
   * number. Core exceeds it, up to the default, only while more requests do not slow down the replies. It asks
   * before each request, so a provider can lower the number while requests wait for its connections.
   */
  readonly maxInFlightFor?: ((key: string) => number | undefined) | undefined;
}

/** Calls `LockProvider.reportsWaiters`, or applies its default. */
export function reportsWaiters(provider: LockProvider, key: string, limit: number): boolean {
  if (provider.inspect === undefined) return false;
  return provider.reportsWaiters?.(key, limit) ?? provider.guarantees.order === "fifo";
}

/** The result of one check that `LockProvider.diagnose` ran against its server. */
export interface Finding {
  /** The name of the check, such as `version`, `eviction`, `persistence`, `replica`, `pooler` or `schema`. */
  readonly check: string;
  /** `"warn"` means that locks work, but with a risk. `"fail"` means that they do not work or may not be exclusive. */
  readonly level: "ok" | "warn" | "fail";
  /** One human-readable line. If something is wrong, it explains what to do. */
  readonly message: string;
}

/** The options of `LockProvider.inspect`. */
export interface InspectOptions {
  /**
   * If true, the provider may omit the waiters. Every waiter looks up the holder, so listing the waiters each time
   * would get more expensive as the queue grows.
   */
  readonly holdersOnly?: boolean | undefined;
  /** If true, a provider that can read the holders but not the waiters must reject instead of omitting the waiters. */
  readonly requireWaiters?: boolean | undefined;
  /**
   * If true, the tokens in the result must keep identifying these holds in this provider's `inspect`, `revoke` and
   * `evict` for as long as the holds last. A backend that stores its tokens meets this automatically.
   */
  readonly keepTokens?: boolean | undefined;
  /**
   * The tokens that a forced release is looking for. If one of them may belong to a holder that is listed under another
   * token, the provider sets `tokenMayDiffer` on that holder. A provider that issues a token before it can list the
   * holder must keep an unlisted token from being used, and may write to the backend to do so.
   */
  readonly knownTokens?: readonly FencingToken[] | undefined;
}

/** A limit on the number of locks that this process can hold or wait for at the same time. */
export interface HoldCapacity {
  /** The maximum number of holds and waits combined. */
  readonly most: number;
}

/**
 * Something that a provider reports about itself, such as a raised ttl, a reconnect, or an eviction policy that can
 * drop locks. The application receives it as a `warning` event.
 */
export interface ProviderNotice {
  /** A stable identifier for programs to match on, such as `TTL_RAISED` or `RECONNECTED`. */
  readonly code: string;
  /** A human-readable description. */
  readonly message: string;
  /**
   * `"critical"` needs action now, `"warning"` should be looked into, and `"info"` also occurs in a healthy system.
   * Every `warning` event has it. Default: the severity in dlock's error reference, or `"info"` for an unknown code.
   */
  readonly severity?: "critical" | "warning" | "info" | undefined;
  /** The key that the notice is about, if any. */
  readonly key?: string | undefined;
  /** The error that caused the notice, if any. */
  readonly error?: unknown;
  /** A link to the documentation of the code. Default: dlock's error reference, which covers the built-in adapters. */
  readonly helpUrl?: string | undefined;
}

/** What core passes to a provider so that it can report notices. */
export interface ProviderContext {
  /** Emits the notice as a `warning` event. Never throws. */
  emit(notice: ProviderNotice): void;
}

/** Creates a provider from a configuration entry. An adapter package exports this function as `createProvider`. */
export type ProviderFactory = (entry: ProviderEntry, context: ProviderContext) => LockProvider | Promise<LockProvider>;

/** The URL of a backend, plus any options for its adapter. */
export interface ProviderEntry {
  /** The URL of the backend. Its scheme selects the adapter. */
  readonly url: string;
  readonly [option: string]: unknown;
}

/** The options of `LockProvider.close`. */
export interface ProviderCloseOptions {
  /** Once this has aborted, the provider should drop its connections without waiting for the server. */
  readonly signal?: Signal | undefined;
}
