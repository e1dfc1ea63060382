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
export { lockInTransaction, type TransactionLockOptions } from "./lock-in-transaction/lock-in-transaction.js";
export {
  lockedTransaction,
  type LockedSetTask,
  type LockedTask,
  type LockedTransactionOptions,
  type TransactionalDatabase,
} from "./locked-transaction/locked-transaction.js";
export type { TransactionLibrary, TransactionOf } from "./locked-transaction/libraries/transaction-of.js";
export { allowNestedTransactions } from "./locked-transaction/nesting.js";
export type { ApplicationTransaction } from "./executors/knex.js";
export type { ApplicationKnex } from "./row-updates/knex-rows.js";
export { type DrizzleLike, type DrizzleSql, drizzleExecutor } from "./executors/drizzle.js";
export { type KyselyLike, kyselyExecutor } from "./executors/kysely.js";
export { type Mysql2Queryable, mysql2Executor } from "./executors/mysql2.js";
export { pgExecutor, type PgQueryable } from "./executors/pg.js";
export { prismaExecutor, type PrismaLike } from "./executors/prisma.js";
export type { Prisma8Like } from "./executors/prisma-8.js";
export { typeormExecutor, type TypeormLike } from "./executors/typeorm.js";
export type { LibraryDatabase, LibraryTransaction, Prisma8Object } from "./executors/library-objects.js";
export { conditionalUpdate, type ConditionalRow } from "./row-updates/conditional-update.js";
export { fencedUpdate, type FencedRow } from "./row-updates/fenced-update.js";
export {
  type Change,
  type OptimisticOptions,
  optimisticUpdate,
  type VersionedRow,
} from "./row-updates/optimistic-update.js";
export type { RowDatabase, RowPlace } from "./row-updates/row.js";
export { type SqlFragment, sqlFragment } from "./row-updates/sql-fragment.js";
export { RowConflictError, type RowKey, RowMissingError, StaleTokenError } from "./row-updates/row-errors.js";

driverModules.lookFrom(
  ownFile(
    () => __filename,
    () => import.meta.url,
  ),
);
