import { LockBackendError } from "@dlock/core";
import { messageOf } from "@dlock/core/adapter";
import { isExecutor } from "../families/contract/sql-executor.js";
import type { DoubtfulTransaction } from "../families/contract/transaction-family.js";
import { type KyselyLike, kyselyExecutor } from "./executors/kysely.js";
import { type PrismaLike, prismaExecutor, serverErrorOf } from "./executors/prisma.js";
import { keepsSavepoints } from "../families/mysql/open-check.js";
import { codeOf, driverErrorOf } from "../families/transport/error-code.js";
import { firstRow } from "../families/transport/first-row.js";
import { nestedTransaction } from "./nesting.js";
import type { TransactionAge } from "./transaction-age.js";

/** The words of databases that do not know the question, and roll nothing back in silence: Oracle before 23ai, and MongoDB by Prisma. */
const unknownQuestion = /ORA-00923|queryRaw/;

/**
 * Fails if a statement of the transaction had failed, on PostgreSQL, or if the server has ended the transaction, on MariaDB. MySQL returns a second column. All
 * others take these conditions for comments. PostgreSQL gives itself away by its name for the last column.
 */
const question =
  "SELECT 1 /*M! + IF(@@in_transaction = 1, 0, (SELECT 1 UNION ALL SELECT 2)) */ AS committable /*!80000 , 1 AS is_mysql */, 0";
const unnamedInPostgres = "?column?";
/** MariaDB's error for a condition that has two values. */
const tooManyRows = 1242;
const prismaTimeout = "P2028";

/** The methods by which a transaction of pg, mysql2, mariadb and TypeORM, of Drizzle and MikroORM, or of postgres.js runs a statement. */
const methods = ["query", "execute", "unsafe"] as const;

/**
 * Rejects with `LockBackendError` if a statement of the transaction had failed: PostgreSQL would make a rollback of its COMMIT. So it does if the server
 * has ended the transaction, on MySQL and MariaDB. Most libraries tell of neither. Nothing is asked if it is not known how.
 * With `age`, it rejects with `LockConfigError` for a transaction of PostgreSQL that began before the call.
 */
export async function checkCommittable(trx: unknown, key: string, age?: TransactionAge): Promise<void> {
  const statements = statementsIn(Object(trx) as object);
  if (statements === undefined) return;
  let isNested: boolean;
  try {
    const row = firstRow(await statements.run(question, [])) ?? {};
    isNested = unnamedInPostgres in row && (await age?.isOlder(statements)) === true;
    if (!isNested && (!("is_mysql" in row) || (await keepsSavepoints(statements)))) return;
  } catch (error) {
    const cause = driverErrorOf(serverErrorOf(error));
    if (codeOf(cause) === tooManyRows) throw endedEarly(key);
    if (unknownQuestion.test(messageOf(cause)) && !isExpired(error)) return;
    throw rolledBack(key, cause);
  }
  throw isNested ? nestedTransaction() : endedEarly(key);
}

/** Returns true if Prisma has rolled the transaction back, because it took too long. */
export function isExpired(error: unknown): boolean {
  return codeOf(error) === prismaTimeout;
}

/** Returns the error for a transaction that was rolled back instead of committed. */
export function rolledBack(key: string, cause?: unknown): LockBackendError {
  const said = cause === undefined ? "" : ` (${messageOf(cause)})`;
  const message = `the transaction under "${key}" was rolled back: a statement in it had failed${said}`;
  return new LockBackendError(message, { key, noEffect: true, cause });
}

/** Returns the error for a transaction that the server has ended before its COMMIT. */
export function endedEarly(key: string): LockBackendError {
  const why = "after a deadlock or DDL, of which the task did not tell: what it has written since then stays";
  return new LockBackendError(`the transaction under "${key}" was ended by the server, ${why}`, { key });
}

/** Returns what runs statements in a transaction, whatever library began it; `undefined`: it is not known how. */
function statementsIn(trx: object): DoubtfulTransaction | undefined {
  if (isExecutor(trx)) return trx;
  // The dialect is not asked for.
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
