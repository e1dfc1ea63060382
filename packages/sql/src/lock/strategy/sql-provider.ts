import type { LockProvider, LockStatus } from "@dlock/core";
import type { Claim, ClaimRequest, InspectOptions, LeaseClaim } from "@dlock/core/adapter";
import type { Settings } from "../../config/options.js";
import type { Connector } from "../../client/connector.js";
import type { TableLocation } from "../../client/database/table-location.js";

/** What a strategy needs to build its provider: the validated options, a connector and the location of the tables. */
export interface StrategyParts extends Settings {
  readonly connector: Connector;
  readonly location: TableLocation;
}

/**
 * A provider that keeps locks in an SQL database. Its methods reject with `LockConfigError` if the configuration has to
 * be fixed, and with `LockBackendError` if the database fails.
 */
export interface SqlProvider extends LockProvider {
  /**
   * Creates the tables now instead of on first use. It is idempotent, and several processes may call it concurrently.
   */
  createSchema(): Promise<void>;
  /** Starts one request for a lock. Core calls this; applications use the methods of `Locks`. */
  claim(request: ClaimRequest): Claim;
  /** Resolves with the key's current holders and, with the `version` strategy on a server, its queued waiters. */
  inspect(key: string, options?: InspectOptions): Promise<LockStatus>;
  /** Checks that the database is reachable, and creates any missing tables that exclusive locks need. */
  connect(): Promise<void>;
  /** Closes dlock's own connections. A pool or knex instance that you passed in stays open. */
  close(): Promise<void>;
}

/** The provider for the `version` strategy, which can also end another holder's lease. */
export interface VersionProvider extends SqlProvider {
  claim(request: ClaimRequest): LeaseClaim;
  /** Ends the key's current lease, regardless of who holds it. Resolves with false if the lock was not held. */
  forceRelease(key: string): Promise<boolean>;
}
