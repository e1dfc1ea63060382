import { LockConfigError } from "@dlock/core";
import type { KnexClient } from "../../families/contract/knex-client.js";
import type { SqlExecutor } from "../../families/contract/sql-executor.js";
import { serverFamilyOf } from "../../client/families.js";
import { fileDriver } from "../../families/sqlite/file-source.js";
import { sqliteTransactions } from "../../families/sqlite/transaction.js";
import { outermostOf } from "./knex-outermost.js";

/** A transaction of the application's knex, with only what is used here. Any copy of knex has them. */
export interface ApplicationTransaction {
  readonly client: unknown;
  readonly isTransaction?: boolean | undefined;
  readonly executionPromise: Promise<unknown>;
  readonly parentTransaction?: ApplicationTransaction | undefined;
  isCompleted(): boolean;
}

/** Returns the error for a value that is no open transaction on a known driver. */
export function noTransaction(value: unknown): LockConfigError {
  const accepted =
    "an open transaction of a knex on pg, mysql2 or better-sqlite3, or an executor such as pgExecutor(client) in a transaction";
  return new LockConfigError("trx", value, accepted);
}

/** Returns an executor on a transaction of a knex, which may be on SQLite. Throws `LockConfigError` unless the transaction is open. */
export function knexExecutor(trx: ApplicationTransaction): Omit<SqlExecutor, "dialect"> {
  if (!trx?.isTransaction || trx.executionPromise === undefined) {
    throw noTransaction(typeof trx === "function" ? "a knex" : trx);
  }
  if (trx.isCompleted()) throw noTransaction("a transaction that has ended");
  // Any copy of knex has it.
  const client = trx.client as KnexClient;
  const server = serverFamilyOf(client.driverName);
  if (server === undefined && client.driverName !== fileDriver) throw noTransaction(client.driverName);
  const family = server?.transactions ?? sqliteTransactions;
  return {
    ...outermostOf(trx),
    run: async (sql, bindings) =>
      family.answerOf((await client.query(await client.acquireConnection(), { sql, bindings })).response),
  };
}
