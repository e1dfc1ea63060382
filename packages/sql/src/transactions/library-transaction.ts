import { LockConfigError } from "@dlock/core";
import { checkFields } from "@dlock/core/adapter";
import { runInKnexTransaction } from "./knex-transaction.js";
import { nestedTransactionError } from "./nesting.js";
import { beginOnMysql, beginOnPg, type MysqlTransactionPool, type PgTransactionPool } from "./pool-transaction.js";
import type { Begin } from "./scoped-transaction.js";
import { transactionMode } from "./transaction-mode.js";
import { beginByWrapper, type TransactionWrapper } from "./wrapper-transaction.js";

/** Describes how to begin a transaction on the `database` argument of `lockedTransaction`. */
export interface Library {
  /** A `wrapper` is application code, which might not really begin a new transaction. */
  readonly kind: "knex" | "library" | "wrapper";
  readonly begin: Begin<unknown>;
}

type Scope = (trx: unknown) => Promise<void>;

interface OptionsFirst {
  transaction(scope: Scope): Promise<void>;
  transaction(options: unknown, scope: Scope): Promise<void>;
}

interface KyselyBuilder {
  setIsolationLevel(level: string): KyselyBuilder;
  setAccessMode(mode: string): KyselyBuilder;
  execute(scope: Scope): Promise<void>;
}

interface PrismaClient {
  $transaction(scope: Scope, options: object | undefined): Promise<void>;
}

interface MikroOrmManager {
  isInTransaction(): boolean;
  transactional(scope: Scope, options: object): Promise<void>;
}

interface PostgresJs {
  begin(mode: string, scope: Scope): Promise<void>;
}

/**
 * Detects the library from the object's methods. Throws `LockConfigError` for an open transaction, an unknown object,
 * or options that would be ignored.
 */
export function libraryOf(candidate: unknown, options: object | undefined, key: string): Library {
  if (options === undefined || typeof options === "object") return recognize(candidate, options, key);
  // In plain JavaScript, a wrapper may take options that are not an object, such as TypeORM's "SERIALIZABLE". Those
  // cannot be proxied, so only its parameter count shows whether it reads them.
  const wrapper = candidate as TransactionWrapper;
  if (recognize(candidate, undefined, key).kind === "wrapper" && wrapper.transaction.length >= 2) {
    return { kind: "wrapper", begin: (scope) => wrapper.transaction(scope, options) };
  }
  throw new LockConfigError("transaction", options, 'an object such as { isolationLevel: "serializable" }');
}

function recognize(candidate: unknown, options: object | undefined, key: string): Library {
  const database = Object(candidate) as Readonly<Record<string, unknown>>;
  const has = (...methods: readonly string[]): boolean => methods.every((name) => typeof database[name] === "function");
  const isKnex = typeof candidate === "function" && has("transaction");
  if (isKnex && database["isTransaction"]) {
    throw new LockConfigError("knex", "a transaction", "the knex it belongs to: a savepoint commits nothing");
  }
  if (isKnex) {
    if (options !== undefined) checkFields("transaction", options, ["isolationLevel", "readOnly"]);
    return { kind: "knex", begin: (scope) => runInKnexTransaction(candidate, scope, options, key) };
  }
  // Test for MikroORM first, because its entity manager has `rollback` even outside a transaction.
  if (has("transactional", "isInTransaction")) return library(beginOnMikroOrm(candidate as MikroOrmManager, options));
  if (database["isTransaction"] || has("rollback") || has("savepoint", "unsafe")) throw nestedTransactionError();
  if (has("transaction")) return byTransactionMethod(candidate, has, options);
  if (has("$transaction", "$connect")) {
    checkFields("transaction", options ?? {}, ["isolationLevel", "maxWait", "timeout"]);
    return library((scope) => (candidate as PrismaClient).$transaction(scope, options));
  }
  if (has("$queryRawUnsafe")) throw nestedTransactionError();
  if (has("begin", "unsafe")) {
    const mode = transactionMode(options);
    // postgres.js strips the commas from the mode, which is fine because PostgreSQL does not need them.
    return library((scope) => (candidate as PostgresJs).begin(mode, scope));
  }
  if (has("connect") && "totalCount" in database) {
    return library(beginOnPg(candidate as PgTransactionPool, transactionMode(options)));
  }
  // Exclude callback pools: in mysql2 they have `promise`, and in mariadb their `getConnection` takes a parameter.
  if (
    has("getConnection", "query") &&
    !has("promise") &&
    (candidate as MysqlTransactionPool).getConnection.length === 0
  ) {
    return library(beginOnMysql(candidate as MysqlTransactionPool, transactionMode(options)));
  }
  const accepted =
    "knex, Kysely, Drizzle, Prisma, TypeORM, Sequelize, orm.em of MikroORM, postgres.js, a pool of pg, mysql2/promise or mariadb (not a single connection, and not with callbacks), or { transaction: (scope, options) => … }";
  throw new LockConfigError("database", candidate, accepted);
}

function byTransactionMethod(
  database: unknown,
  has: (...methods: readonly string[]) => boolean,
  options: object | undefined,
): Library {
  if (has("selectFrom", "withoutPlugins")) return library(beginOnKysely(database as never, options));
  if (has("createQueryBuilder", "getRepository")) return library(beginOnTypeorm(database as OptionsFirst, options));
  if (has("getQueryInterface")) {
    const sequelize = database as OptionsFirst;
    return library((scope) => (options ? sequelize.transaction(options, scope) : sequelize.transaction(scope)));
  }
  const isDrizzle = has("$with", "select");
  return { kind: isDrizzle ? "library" : "wrapper", begin: beginByWrapper(database as TransactionWrapper, options) };
}

function library(begin: Begin<unknown>): Library {
  return { kind: "library", begin };
}

function beginOnKysely(
  kysely: { transaction(): KyselyBuilder },
  options: { readonly isolationLevel?: string; readonly accessMode?: string } = {},
): Begin<unknown> {
  checkFields("transaction", options, ["isolationLevel", "accessMode"]);
  let builder = kysely.transaction();
  if (options.isolationLevel !== undefined) builder = builder.setIsolationLevel(options.isolationLevel);
  if (options.accessMode !== undefined) builder = builder.setAccessMode(options.accessMode);
  return (scope) => builder.execute(scope);
}

function beginOnTypeorm(source: OptionsFirst, options: { readonly isolationLevel?: unknown } = {}): Begin<unknown> {
  checkFields("transaction", options, ["isolationLevel"]);
  const { isolationLevel } = options;
  if (isolationLevel === undefined) return (scope) => source.transaction(scope);
  if (typeof isolationLevel === "string") return (scope) => source.transaction(isolationLevel.toUpperCase(), scope);
  throw new LockConfigError("transaction.isolationLevel", isolationLevel, 'a string such as "SERIALIZABLE"');
}

function beginOnMikroOrm(em: MikroOrmManager, options: { readonly propagation?: string } = {}): Begin<unknown> {
  return (scope) => {
    if (em.isInTransaction() && options.propagation !== "requires_new") throw nestedTransactionError();
    // Without `clear`, the identity map would give the task stale entities from before the lock was acquired.
    return em.transactional(scope, { clear: true, ...options });
  };
}
