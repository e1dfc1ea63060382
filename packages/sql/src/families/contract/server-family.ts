import type { Finding, ProviderNotice } from "@dlock/core";
import type { ServerDriver, UrlRules } from "./driver/server-driver.js";
import type { FailureCodes } from "./failure-codes.js";
import type { Strategy } from "./database.js";
import type { RowFamily } from "./row-family.js";
import type { QuerySession, SessionStatements } from "./session.js";
import type { AdvisoryLockStatements } from "./statements/advisory-locks.js";
import type { HolderStatements } from "./statements/holders.js";
import type { ServerLeaseStatements } from "./statements/leases.js";
import type { LockRowStatements } from "./statements/lock-rows.js";
import type { QueueStatements } from "./statements/queue.js";
import type { ReaderStatements } from "./statements/readers.js";
import type { QueryRows, LocatedTable, StrategyTables, TableSearch } from "./table-search.js";
import type { TransactionFamily } from "./transaction-family.js";

interface NotifyOption {
  /** Whether releases wake waiters with NOTIFY. PostgreSQL only. */
  readonly notify?: boolean;
}

/**
 * Everything that dlock needs to know about a family of database servers. To support a new family, add a folder that
 * exports an implementation.
 */
export interface ServerFamily {
  readonly name: "postgres" | "mysql";
  readonly urls: UrlRules;
  readonly driver: ServerDriver;
  readonly session: SessionStatements;
  readonly transactions: TransactionFamily;
  readonly rows: RowFamily;
  readonly codes: FailureCodes;
  /**
   * Suggests the GRANT that would fix a server's permission error. Returns `undefined` if it does not recognize the
   * error message.
   */
  missingGrant(message: string, tables?: StrategyTables): string | undefined;

  /** Quotes an identifier. */
  quote(name: string): string;
  /**
   * Validates and returns a schema name (a database name on MySQL and MariaDB). Throws `LockConfigError` if that schema
   * could not hold dlock's tables.
   */
  checkSchema(schema: unknown): string;
  /** Whether placeholders are numbered (`$1`, `$2`, …) and can be reused. Otherwise, each placeholder is a `?`. */
  readonly hasNumberedPlaceholders: boolean;
  /** Whether the driver prepares each statement the first time a connection runs it, which costs a round trip. */
  readonly preparesStatements: boolean;
  readonly supportsNotify: boolean;

  /** Finds the table's schema. Rejects with `LockConfigError` if another process could resolve a different schema. */
  locate(search: TableSearch): Promise<LocatedTable>;
  /**
   * Runs the DDL that `statementsIn` returns for the table's schema, and resolves with that schema. A failure may leave
   * a transaction open.
   */
  createTables(search: TableSearch, statementsIn: (schema: string) => readonly string[]): Promise<string>;

  // In the following methods, `table` is the name of the lease table.
  leases(table: string, options?: NotifyOption): ServerLeaseStatements;
  holders(table: string, options?: NotifyOption): HolderStatements;
  queue(table: string): QueueStatements;
  lockRows(table: string): LockRowStatements;
  readers(table: string): ReaderStatements;
  readonly advisoryLocks: AdvisoryLockStatements;

  /** Checks the server settings that affect locks. `schema` is the schema of the lease table. */
  diagnose(query: QueryRows, schema: string, table: string): Promise<readonly Finding[]>;
  /** Resolves with a warning if this kind of server, such as a multi-primary cluster, is unsafe for the strategy. */
  inspect?(query: QuerySession, strategy: Strategy): Promise<ProviderNotice | undefined>;
}
