import type { Finding, ProviderNotice } from "@dlock/core";
import type { ServerDriver } from "./driver/server-driver.js";
import type { UrlRules } from "./driver/url-rules.js";
import type { FailureCodes } from "./failure-codes.js";
import type { Strategy } from "./strategy.js";
import type { RowFamily } from "./row-family.js";
import type { AskSession, SessionStatements } from "./session.js";
import type { AdvisoryLockStatements } from "./statements/advisory-locks.js";
import type { HolderStatements } from "./statements/holders.js";
import type { ServerLeaseStatements } from "./statements/leases.js";
import type { LockRowStatements } from "./statements/lock-rows.js";
import type { QueueStatements } from "./statements/queue.js";
import type { ReaderStatements } from "./statements/readers.js";
import type { Ask, TablePlace, TableSearch } from "./table-place.js";
import type { TransactionFamily } from "./transaction-family.js";

/** PostgreSQL: those who wait are told of a release by NOTIFY. */
interface NotifyOption {
  readonly notify?: boolean;
}

/** All that dlock has to know about a family of database servers. A new one is a folder that exports this. */
export interface ServerFamily {
  readonly name: "postgres" | "mysql";
  readonly urls: UrlRules;
  readonly driver: ServerDriver;
  readonly session: SessionStatements;
  readonly transactions: TransactionFamily;
  readonly rows: RowFamily;
  readonly codes: FailureCodes;
  /**
   * Returns the GRANT that would let a statement through, by what the server said when it refused it; `undefined`: it said something else.
   */
  missingGrant(said: string): string | undefined;

  /** Returns a name as it stands in a statement. */
  quote(name: string): string;
  /**
   * Returns the name of a schema; on MySQL and MariaDB, of a database. Throws `LockConfigError` for one that could not hold tables of
   * dlock's.
   */
  checkSchema(schema: unknown): string;
  /** Placeholders are `$1`, `$2` …, and one can stand for several places; else each is a `?`. */
  readonly numbersPlaceholders: boolean;
  /** The driver prepares each statement on its first use of a connection, which costs a round trip. */
  readonly preparesStatements: boolean;
  /** The server has NOTIFY. */
  readonly notifies: boolean;

  /** Resolves with the schema of a table. Rejects with `LockConfigError` where somebody else could find another one. */
  locate(search: TableSearch): Promise<TablePlace>;
  /** Creates tables by the `statementsIn` their schema, and resolves with it. After a failure, a transaction may be open. */
  createTables(search: TableSearch, statementsIn: (schema: string) => readonly string[]): Promise<string>;

  /** `table` is the table of leases, here and below. */
  leases(table: string, options?: NotifyOption): ServerLeaseStatements;
  holders(table: string, options?: NotifyOption): HolderStatements;
  queue(table: string): QueueStatements;
  lockRows(table: string): LockRowStatements;
  readers(table: string): ReaderStatements;
  readonly advisoryLocks: AdvisoryLockStatements;

  /** Resolves with what the settings of the server mean for locks, whose table of leases is in `schema`. */
  diagnose(ask: Ask, schema: string, table: string): Promise<readonly Finding[]>;
  /** Resolves with what people should know about the kind of server, for locks of this strategy. */
  inspect?(ask: AskSession, strategy: Strategy): Promise<ProviderNotice | undefined>;
}
