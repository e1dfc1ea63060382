import type { Guarantees, LockProvider } from "@dlock/core";
import type { Holder } from "./holder.js";

/** Describes a backend to the suite. Laws that need a property which is left out are skipped, and the test says so. */
export interface Harness {
  /** Prefix of the keys that the suite uses. */
  readonly name: string;
  /** The guarantees of the provider under test. A law checks that the provider declares the same. */
  readonly guarantees: Guarantees;
  /** The optional methods that the provider and its claims have. A law checks that there are no others. */
  readonly offers?: readonly Offer[] | undefined;
  readonly timing?: Timing | undefined;
  /** Longest key in UTF-8 bytes; default 1 024, which is core's limit. It is smaller only behind a prefix. */
  readonly longestKey?: number | undefined;
  /** Opens a provider as another process would: with connections of its own to the same store. */
  readonly open: () => Promise<Peer>;
  /** Does the same over a link that the suite can disturb, for most backends a TCP proxy. */
  readonly openLinked?: (() => Promise<LinkedPeer>) | undefined;
  readonly server?: Server | undefined;
  /** Starts a process that takes locks in the same store: `() => spawnHolder(module)`. */
  readonly spawn?: (() => Promise<Holder>) | undefined;
  /** Resolves with the names of everything that the store contains now, read without the provider. Leave out what stays there by design. */
  readonly residue?: (() => Promise<readonly string[]>) | undefined;
  /**
   * For a backend that serves short waits in order, although it does not guarantee an order. Resolves with the number of waiters that the
   * server has queued for the key. It may count those of all keys: its law runs alone.
   */
  readonly queued?: ((key: string) => Promise<number>) | undefined;
  /** Pairs of configurations that lead to the same locks though they look different. */
  readonly aliases?: readonly Alias[] | undefined;
  /** For a backend whose locks are held by a majority of members. */
  readonly quorum?: Quorum | undefined;
}

/** The members of a quorum, one by one. */
export interface Quorum {
  /** Each function opens a provider for one member alone. */
  readonly members: readonly (() => Promise<Peer>)[];
  /** Opens the whole quorum as `openLinked` of the harness does. `links` has the link to each member, in their order. */
  readonly openLinked: () => Promise<LinkedPeer & { readonly links: readonly Link[] }>;
}

/**
 * Two ways to name the same locks. They differ in the role, the search path, the database that a session selected, or the part of the configuration
 * that names the namespace. The law accepts two results: holders of both exclude each other; or `open` or the first call of one of them rejects
 * with `LockConfigError` or with a `LockBackendError` that is not retryable.
 */
export interface Alias {
  /** Names the difference, for the message of a failure. */
  readonly title: string;
  /** Each function opens a provider as another process would. The suite calls them one after the other, in this order. */
  readonly open: readonly [() => Promise<Peer>, () => Promise<Peer>];
}

/**
 * An optional method of a provider or claim. `waitTurn` need not be listed where waiting is "push". Where waiting is "poll", a backend may
 * have it to poll in a cheaper way than `tryAcquire`.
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
  | "waitTurn";

/** The speed of the backend; all values in ms. */
export interface Timing {
  /** The ttl for holds and places in the queue that must end by themselves; default 400. */
  readonly ttl?: number | undefined;
  /** The longest delay of any event because of round trips, a polling interval or a busy machine; default 300. */
  readonly slack?: number | undefined;
  /** The longest time for which a dead waiter may delay the waiters behind it; default: the ttl. */
  readonly deadWaiter?: number | undefined;
}

/** A provider as one process has it. */
export interface Peer {
  readonly provider: LockProvider;
  /** Closes the provider and everything that belongs to it. Must work in any state. */
  close(): Promise<void>;
}

/** A peer whose connection to the server can be disturbed. */
export interface LinkedPeer extends Peer {
  readonly link: Link;
}

/** The connection between one peer and the server. */
export interface Link {
  /** Holds back all data in both directions without closing connections, as in a network partition. The data may arrive after `heal`. */
  freeze(): void;
  /** Breaks all connections and refuses new ones. */
  cut(): void;
  /** Delivers requests, which the server executes, but drops the replies. */
  dropReplies(): void;
  /** Delays data in each direction by `ms`. */
  delay(ms: number): void;
  /** Ends all disturbances. */
  heal(): void;
}

/** The server behind all peers. Laws that use it run alone. */
export interface Server {
  /** Kills the server and starts it again, with or without its data. Resolves when it answers. */
  readonly restart?: ((options: { readonly keepData: boolean }) => Promise<void>) | undefined;
  /** Removes the node that serves for good, so that another one takes over. Resolves when that one answers. */
  readonly failover?: (() => Promise<void>) | undefined;
  /**
   * Pauses the server, which keeps its connections, as with SIGSTOP. Resolves with a function that lets it continue and that may be called
   * more than once.
   */
  readonly pause?: (() => Promise<() => Promise<void>>) | undefined;
}
