import type { Bindings, Reply } from "../database.js";

/**
 * The statements of the `version` strategy in one dialect, or how to run them. Each is one autocommit statement that reads the database's
 * clock; bindings are `:key`, `:keys`, `:claim` (a claim's id), `:owner` (its label) and `:ttl` (whole ms).
 */
export interface LeaseStatements {
  /** The number of the layout: of the columns, and of what they mean. A release that changes either counts it up. */
  readonly layout: number;
  /** Returns a key as the table has it. */
  stored(key: string): string;
  /** Creates what is missing, any number of times. */
  readonly schema: readonly string[];
  /** Inserts the row that tells the layout, unless it is there. The last statement of `schema`. */
  readonly mark: string;
  /** A row if the table is there. */
  readonly exists: string;
  /** The `layout` the table was created with and, of a server, the `clock`. */
  readonly look: string;
  /** Takes the lease if it is free or the claim's own. */
  take(run: RunStatement, bindings: TakeBindings & Bindings): Promise<Taken>;
  /**
   * Takes those leases whose rows are there and free, and waits for no row that somebody else is writing. Resolves with the token of each claim
   * that has its lease now. Left out: leases are taken one by one.
   */
  takeAll?(run: RunStatement, leases: readonly TakeBindings[]): Promise<ReadonlyMap<string, bigint>>;
  /** Restarts the lease if it is the claim's and has not ended. */
  readonly renew: string;
  /**
   * Restarts the leases of the `:keys` that belong to one of the `:claims` and have not ended, for the same `:ttl`. Leaves out rows that somebody
   * else is writing, instead of waiting for them.
   */
  readonly renewAll: string;
  /** Makes every later version exceed `:floor`, if the lease is the claim's and has not ended. */
  readonly raise: string;
  /**
   * Gives the unexpired lease of `:source` to `:claim`, with a larger version, unless `:deadline` has passed. If
   * `:claim` already has the lease, the statement only extends it.
   */
  readonly transfer: string;
  /** Ends the lease if it is the claim's. */
  readonly giveUp: string;
  /** Ends the leases of the `:keys` that belong to one of the `:claims`, as `renewAll` restarts them. Left out: leases end one by one. */
  readonly giveUpAll?: string | undefined;
  /** Finds `key` of each of the `:keys`, and `remaining`: ms until its lease ends, zero or less when it has. */
  readonly remaining: string;
  /** Finds `claim`, `owner`, `token` as text and `remaining` of the lease, if it is held. */
  readonly holder: string;
  /** Finds the first keys behind `:after`, as they are stored, that have a lease; with `:all` = 1 also those that had one lately. Where keys are bytes, `:after` is the column `position`: bytes that are not UTF-8 would not survive as text. */
  readonly keys: string;
  /** Servers: finds `claim`, `owner` and `token` of the last acquisition of a key, also when its lease has ended. */
  readonly last?: string | undefined;
  /** Ends the lease of `:claim` as long as its version is `:version`: a repeat leaves every later lease alone. */
  readonly evict: string;
  /** Gives the lease of `:claim` the claim `:revoked`, on the same condition. */
  readonly revoke: string;
  /** Deletes some of the rows that no token depends on any more. */
  readonly sweep: string;
  /** ms that sweeping may take. */
  readonly sweepFor: number;
}

/** The statements on a server, where the table also counts the tokens of strategies that keep their locks elsewhere. */
export interface ServerLeaseStatements extends LeaseStatements {
  /**
   * Resolves with the next token of the key, for a claim that has the lock already; `undefined`: no token can follow the version there,
   * which stays as it is.
   */
  nextToken(
    run: RunStatement,
    bindings: Pick<TakeBindings, "key" | "claim" | "owner"> & Bindings,
  ): Promise<bigint | undefined>;
  /** Makes every later version exceed `:floor`, whoever has the lease, and keeps the row for another day at least. */
  readonly raiseAny: string;
  readonly last: string;
}

/** Runs one autocommit statement. */
export type RunStatement = (sql: string, bindings: Bindings) => Promise<Reply>;

/** The ways in which a claim takes a lease that others may wait for: the binding `:turn`. */
export const turns = {
  /** It does not take a lease that has the mark of a queue. */
  newcomer: 0,
  /** It takes the lease in any case, and removes the mark. */
  alone: 1,
  /** It takes the lease in any case, and leaves the mark for those who still wait. */
  beforeOthers: -1,
  /** As `beforeOthers`, while the lease is most likely still held: a refusal need not say why. */
  early: -2,
} as const;

/** One of `turns`. */
export type Turn = (typeof turns)[keyof typeof turns];

/** The lease that a claim wants. */
export interface TakeBindings {
  readonly key: string;
  readonly claim: string;
  readonly owner: string;
  readonly ttl: number;
  readonly turn: Turn;
  /** µs by the clock of the server, from which on the lease is not taken any more; 0 where no statement can be late. */
  readonly deadline: number;
}

interface Taken {
  /** `undefined`: the lease is not free. */
  readonly token?: bigint | undefined;
  /** The claim that has it instead, as far as that is known. */
  readonly holder?: string | undefined;
  /** The column of the row that has a value which dlock never wrote: the lease was not taken then. */
  readonly corrupt?: "version" | "expires" | undefined;
  /** The server's clock, in µs. */
  readonly clock?: number | undefined;
}
