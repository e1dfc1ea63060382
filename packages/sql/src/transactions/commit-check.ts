import { LockBackendError } from "@dlock/core";
import { messageOf } from "@dlock/core/adapter";
import { isExecutor } from "../families/contract/sql-executor.js";
import type { UncertainTransaction } from "../families/contract/transaction-family.js";
import { type KyselyLike, kyselyExecutor } from "./executors/kysely.js";
import { type PrismaLike, prismaExecutor, serverErrorOf } from "./executors/prisma.js";
import { keepsSavepoints } from "../families/mysql/transaction-check.js";
import { codeOf, driverErrorOf } from "../families/transport/error-code.js";
import { firstRow } from "../families/transport/first-row.js";
import { nestedTransactionError } from "./nesting.js";
import type { TransactionAge } from "./transaction-age.js";

/**
 * Matches the errors of databases that cannot run the probe and never roll back silently: Oracle before 23ai, and
 * MongoDB through Prisma.
 */
const unsupportedProbe = /ORA-00923|queryRaw/;

/**
 * One probe for all databases. On PostgreSQL it fails if an earlier statement in the transaction failed. On MariaDB it
 * fails if the server has ended the transaction. MySQL returns the extra column `is_mysql`. Other databases read the
 * vendor-specific parts as comments. PostgreSQL can be recognized by the name that it gives to the last column.
 */
const probeSql =
  "SELECT 1 /*M! + IF(@@in_transaction = 1, 0, (SELECT 1 UNION ALL SELECT 2)) */ AS committable /*!80000 , 1 AS is_mysql */, 0";
const unnamedInPostgres = "?column?";
/** MariaDB's error for a scalar subquery that returns two rows, which the probe provokes outside a transaction. */
const tooManyRows = 1242;
const prismaTimeout = "P2028";

/**
 * The methods that run a statement: `query` in pg, mysql2, mariadb and TypeORM, `execute` in Drizzle and MikroORM, and
 * `unsafe` in postgres.js.
 */
const methods = ["query", "execute", "unsafe"] as const;

/**
 * Rejects with `LockBackendError` if COMMIT would not commit the task's work as one transaction. PostgreSQL turns
 * COMMIT into ROLLBACK after a failed statement, and MySQL and MariaDB can end a transaction early. Most libraries
 * report neither. The check is skipped for a library that dlock cannot run statements on.
 *
 * With `age`, it also rejects with `LockConfigError` if a PostgreSQL transaction began before the call.
 */
export async function checkCommittable(trx: unknown, key: string, age?: TransactionAge): Promise<void> {
  const statements = statementsIn(Object(trx) as object);
  if (statements === undefined) return;
  let isNested: boolean;
  try {
    const row = firstRow(await statements.run(probeSql, [])) ?? {};
    isNested = unnamedInPostgres in row && (await age?.isOlder(statements)) === true;
    if (!isNested && (!("is_mysql" in row) || (await keepsSavepoints(statements)))) return;
  } catch (error) {
    const cause = driverErrorOf(serverErrorOf(error));
    if (codeOf(cause) === tooManyRows) throw endedEarlyError(key);
    if (unsupportedProbe.test(messageOf(cause)) && !isPrismaTimeout(error)) return;
    throw rolledBackError(key, cause);
  }
  throw isNested ? nestedTransactionError() : endedEarlyError(key);
}

/** Whether Prisma rolled the transaction back because it timed out. */
export function isPrismaTimeout(error: unknown): boolean {
  return codeOf(error) === prismaTimeout;
}

/** Creates the error for a transaction that was rolled back instead of committed. */
export function rolledBackError(key: string, cause?: unknown): LockBackendError {
  const detail = cause === undefined ? "" : ` (${messageOf(cause)})`;
  const message = `the transaction under "${key}" was rolled back: a statement in it had failed${detail}`;
  return new LockBackendError(message, { key, noEffect: true, cause });
}

/** Creates the error for a transaction that the server ended before its COMMIT. */
export function endedEarlyError(key: string): LockBackendError {
  const why =
    "after a deadlock or DDL that the task did not report. The task's later writes ran outside the transaction and were not rolled back";
  return new LockBackendError(`the transaction under "${key}" was ended by the server, ${why}`, { key });
}

/**
 * Adapts any supported library's transaction so that statements can be run on it. Returns `undefined` for an unknown
 * library.
 */
function statementsIn(trx: object): UncertainTransaction | undefined {
  if (isExecutor(trx)) return trx;
  // The dialect argument is arbitrary, because this check never reads it.
  if ("executeQuery" in trx) return kyselyExecutor(trx as KyselyLike, "mysql");
  if ("$queryRawUnsafe" in trx) return prismaExecutor(trx as PrismaLike, "mysql");
  if ("sequelize" in trx) {
    const { sequelize } = trx as { readonly sequelize: { query(sql: string, options: object): PromiseLike<unknown> } };
    return { run: (sql) => sequelize.query(sql, { transaction: trx }) };
  }
  const known = trx as { readonly [method in (typeof methods)[number]]?: (sql: string) => PromiseLike<unknown> };
  const method = methods.find((name) => typeof known[name] === "function");
  return method && { run: (sql) => known[method]?.(sql) ?? Promise.resolve() };
}
