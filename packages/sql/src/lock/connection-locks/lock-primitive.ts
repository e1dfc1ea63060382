import type { FencingToken, Guarantees, HolderStatus, LockMode, Signal } from "@dlock/core";
import type { LockSession } from "./lock-session.js";

/** A lock as a server knows it, and the claim that wants it. */
export interface WantedLock {
  /** Two keys with one id exclude each other. */
  readonly id: string;
  readonly key: string;
  readonly claim: string;
  readonly owner: string;
  readonly mode: LockMode;
}

/** One step of a claim, on the session of its lock. */
export interface LockStep {
  readonly session: LockSession;
  readonly wanted: WantedLock;
  /** Monotonic ms. */
  readonly deadline: number;
  /** Aborting destroys the session. */
  readonly signal?: Signal | undefined;
}

/** A lock that a session has taken. */
export interface TakenLock {
  /** The token of the hold, if it was counted together with taking the lock. Otherwise `nextToken` counts it. */
  readonly token?: FencingToken | undefined;
}

/**
 * A kind of lock that lives by a connection: an advisory lock, or a locked row. All of it runs on the session of the lock, unless it says
 * otherwise. Deadlines are monotonic ms.
 */
export interface LockPrimitive {
  readonly modes: Guarantees["modes"];
  /** Several locks can live by one session; never two claims of one lock, which would not exclude each other there. */
  readonly sharesSessions: boolean;
  /** The `id` of a key in `WantedLock`. */
  idOf(key: string): string;
  /** Takes the lock if it is free, and resolves with `undefined` if not. Does not wait. */
  take(step: LockStep): Promise<TakenLock | undefined>;
  /** Waits for the lock for a while, and resolves with false if it was not free by then. */
  wait(step: LockStep): Promise<boolean>;
  /** Resolves with the token of the hold. Proves last that the session still has the lock. */
  nextToken(step: LockStep): Promise<FencingToken>;
  free(step: LockStep): Promise<void>;
  /** Makes an exclusive lock a shared one, without a moment in between. */
  readonly downgrade?: ((step: LockStep, token: FencingToken) => Promise<void>) | undefined;
  /** Finds a row, on any connection, if somebody has the lock alone. */
  readonly held: string;
  /** Deletes the row that shows a reader, as `free` does. Never rejects. `undefined`: the server has no shared locks of this kind. */
  readonly readerTable: { remove(wanted: WantedLock): Promise<void> } | undefined;
  /** Resolves with those who share the lock. Asks on another connection. */
  readers(key: string, deadline: number): Promise<readonly HolderStatus[]>;
}
