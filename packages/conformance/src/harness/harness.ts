import type { Guarantees, LockProvider } from "@dlock/core";
import type { Holder } from "./holder.js";

/**
 * Describes a backend to the conformance suite. Tests that need an omitted property are skipped, with the reason in
 * their title.
 */
export interface Harness {
  /** The prefix of the keys that the suite uses. */
  readonly name: string;
  /** The expected guarantees. A test checks that the provider declares exactly these. */
  readonly guarantees: Guarantees;
  /** The optional methods of the provider and its claims. A test checks that they have no others. */
  readonly offers?: readonly Offer[] | undefined;
  /** Adjusts the suite's timeouts to the speed of the backend. */
  readonly timing?: Timing | undefined;
  /**
   * The maximum key length in UTF-8 bytes. Default: 1,024, which is core's limit. Lower it only if the provider adds a
   * prefix.
   */
  readonly longestKey?: number | undefined;
  /** Opens a provider as a separate process would, with its own connections to the same store. */
  readonly open: () => Promise<Peer>;
  /** Like `open`, but connects through a link into which the suite can inject faults, usually a TCP proxy. */
  readonly openLinked?: (() => Promise<LinkedPeer>) | undefined;
  /** Lets the suite restart, pause or fail over the server. */
  readonly server?: Server | undefined;
  /** Starts a process that acquires locks in the same store, usually `() => spawnHolder(module)`. */
  readonly spawn?: (() => Promise<Holder>) | undefined;
  /**
   * Resolves with the names of everything in the store, read without the provider, so that the suite can detect leaks.
   * Omit data that stays there by design.
   */
  readonly residue?: (() => Promise<readonly string[]>) | undefined;
  /**
   * Resolves with the number of waiters that the server has queued for the key. Provide it if the backend serves short
   * waits in order without guaranteeing an order. The count may include other keys, because the test that uses it runs
   * alone.
   */
  readonly queued?: ((key: string) => Promise<number>) | undefined;
  /** Pairs of configurations that look different but refer to the same locks. */
  readonly aliases?: readonly Alias[] | undefined;
  /** Provide this if a lock is held on a majority of several backends. */
  readonly quorum?: Quorum | undefined;
  /** Enables the `late/` tests, which take several minutes and need a link with `intercept`. */
  readonly lateRequests?: LateRequests | undefined;
}

/** The settings of the tests that deliver a request after its client has given up on it. */
export interface LateRequests {
  /**
   * Matches the requests with which the adapter cancels an unanswered one, such as `/KILL \d+/`. The tests lose them,
   * as a network may. The data is decoded as Latin-1.
   */
  readonly cancellation?: RegExp | undefined;
  /**
   * Set this if the adapter relies on the server to close a stalled connection, as when its session expires. Otherwise
   * a test warns when such a close kept it from delivering a request. Default: false.
   */
  readonly guardedByClose?: boolean | undefined;
}

/** Gives the suite access to the individual members of a quorum. */
export interface Quorum {
  /** Each function opens a provider for a single member. */
  readonly members: readonly (() => Promise<Peer>)[];
  /**
   * Opens the whole quorum, like the harness's `openLinked`. `links` has one link for each member, in the same order.
   */
  readonly openLinked: () => Promise<
    LinkedPeer & {
      /** One link for each member, in the order of `members`. */
      readonly links: readonly Link[];
    }
  >;
}

/**
 * Two configurations that refer to the same locks. They may differ, for example, in the role, the search path, the
 * selected database, or where the namespace is specified.
 *
 * The test passes if their holders exclude each other. It also passes if one of them is rejected, in `open` or in its
 * first call, with a `LockConfigError` or a non-retryable `LockBackendError`.
 */
export interface Alias {
  /** Describes the difference. It appears in the failure message. */
  readonly title: string;
  /** Each function opens a provider as a separate process would. The suite calls them sequentially, in this order. */
  readonly open: readonly [() => Promise<Peer>, () => Promise<Peer>];
}

/**
 * An optional method of a provider or a claim. `waiting: "push"` implies `waitTurn`, so it need not be listed. A
 * backend with `waiting: "poll"` may also have `waitTurn`, to poll more cheaply than with `tryAcquire`.
 * `missingAtRelease` is a property, and declares that the release of a lone hold reports its loss. `received` is one
 * too, and declares that a waiter that has just asked can get its token with its wake-up.
 */
export type Offer =
  | "inspect"
  | "list"
  | "forceRelease"
  | "revoke"
  | "evict"
  | "raise"
  | "downgrade"
  | "transfer"
  | "takeOver"
  | "tryAfter"
  | "waitTurn"
  | "received"
  | "missingAtRelease";

/** Describes the speed of the backend. All values are in milliseconds. */
export interface Timing {
  /** The ttl for holds and queue entries that a test expects to expire. Default: 400. */
  readonly ttl?: number | undefined;
  /** The maximum delay of any event due to round trips, polling intervals or a busy machine. Default: 300. */
  readonly slack?: number | undefined;
  /** How long a crashed waiter may delay the waiters behind it. Default: `ttl`. */
  readonly deadWaiter?: number | undefined;
  /**
   * Enables the test of silently dropped connections, which needs a link with `forgetConnections`. The test leaves the
   * provider idle for this long. Use 0 unless the provider checks or replaces only connections of a certain age.
   */
  readonly idle?: number | undefined;
}

/** A provider that stands in for one client process. */
export interface Peer {
  /** The provider under test. */
  readonly provider: LockProvider;
  /** Closes the provider and all its resources. Must work in any state. */
  close(): Promise<void>;
}

/** A peer that connects to the server through a link with fault injection. */
export interface LinkedPeer extends Peer {
  /** Affects only this peer's connections. */
  readonly link: Link;
}

/** Injects network faults between one peer and the server. */
export interface Link {
  /**
   * Buffers all data in both directions without closing connections, like a network partition. The data may arrive
   * after `heal`.
   */
  freeze(): void;
  /** Breaks all connections and refuses new ones. */
  cut(): void;
  /** Delivers requests, which the server executes, but drops the replies. */
  dropReplies(): void;
  /** Delays data in each direction by `ms`. */
  delay(ms: number): void;
  /**
   * Discards all further traffic of the open connections without telling either side, as a NAT does after its idle
   * timeout. New connections work. Only a harness that sets `timing.idle` needs this.
   */
  forgetConnections?(): void;
  /**
   * Calls `onRequest` before it forwards data to the server. If that returns a promise, the data and all that follows
   * on its connection wait until the promise settles, and arrive even if the client has closed the connection. Only a
   * harness that sets `lateRequests` needs this. `canDeliver` returns false once the server has closed that connection.
   */
  intercept?(onRequest: (data: Uint8Array, canDeliver?: () => boolean) => Promise<unknown> | undefined): void;
  /** Removes all faults. */
  heal(): void;
}

/** Controls the server that all peers use. Tests that need it run alone. */
export interface Server {
  /** Kills the server and restarts it, with or without its data. Resolves when it responds again. */
  readonly restart?: ((options: { readonly keepData: boolean }) => Promise<void>) | undefined;
  /** Permanently removes the active node, so that another node takes over. Resolves when the new node responds. */
  readonly failover?: (() => Promise<void>) | undefined;
  /**
   * Pauses the server without closing its connections, as SIGSTOP does. Resolves with an idempotent function that
   * resumes it.
   */
  readonly pause?: (() => Promise<() => Promise<void>>) | undefined;
}
