import { ownFile } from "@dlock/core/adapter";
import { driverModules } from "./families/contract/driver/server-driver.js";

export { createProvider } from "./create-provider.js";
export type { KnexLike } from "./families/contract/knex-client.js";
export type { Mysql2Pool, PgPool } from "./client/pool-source.js";
export type { SqlAnswer, SqlExecutor } from "./families/contract/sql-executor.js";
export type { SqlOptions } from "./config/options.js";
export type { Strategy } from "./families/contract/database.js";
export type { SqlProvider, VersionProvider } from "./lock/strategy/sql-provider.js";
export { type SqlDialect, schema } from "./lock/schema.js";
export { type SqliteFile, sqlProvider, type SqlServer, type SqlSource } from "./lock/sql-provider.js";
export { lockInTransaction, type TransactionLockOptions } from "./transactions/lock-in-transaction.js";
export {
  lockedTransaction,
  type LockedTask,
  type LockedTransactionOptions,
  type TransactionalDatabase,
  type TransactionalDatabase as TransactionalKnex,
} from "./transactions/locked-transaction.js";
export type { TransactionLibrary, TransactionOf } from "./transactions/libraries/transaction-of.js";
export { allowNestedTransactions } from "./transactions/nesting.js";
export type { ApplicationTransaction } from "./transactions/executors/knex.js";
export type { ApplicationKnex } from "./transactions/rows/knex-rows.js";
export { type DrizzleLike, type DrizzleSql, drizzleExecutor } from "./transactions/executors/drizzle.js";
export { type KyselyLike, kyselyExecutor } from "./transactions/executors/kysely.js";
export { type Mysql2Queryable, mysql2Executor } from "./transactions/executors/mysql2.js";
export { pgExecutor, type PgQueryable } from "./transactions/executors/pg.js";
export { prismaExecutor, type PrismaLike } from "./transactions/executors/prisma.js";
export { typeormExecutor, type TypeormLike } from "./transactions/executors/typeorm.js";
export { conditionalUpdate, type ConditionalRow } from "./transactions/rows/conditional-update.js";
export { fencedUpdate, type FencedRow } from "./transactions/rows/fenced-update.js";
export {
  type Change,
  type OptimisticOptions,
  optimisticUpdate,
  type VersionedRow,
} from "./transactions/rows/optimistic-update.js";
export type { RowPlace } from "./transactions/rows/row.js";
export { type SqlFragment, sqlFragment } from "./transactions/rows/sql-fragment.js";
export { RowConflictError, type RowKey, RowMissingError, StaleTokenError } from "./transactions/rows/row-errors.js";

driverModules.lookFrom(
  ownFile(
    () => __filename,
    () => import.meta.url,
  ),
);
