import { LockConfigError } from "@dlock/core";
import { isExecutor } from "../../families/contract/sql-executor.js";
import type { UncertainTransaction } from "../../families/contract/transaction-family.js";
import { drivers } from "./drivers.js";
import { drizzle } from "./drizzle.js";
import { knex } from "./knex.js";
import { kysely } from "./kysely.js";
import type { Database, Library, Transaction } from "./library.js";
import { lucid } from "./lucid.js";
import { mikroOrm } from "./mikro-orm.js";
import { postgresJs } from "./postgres-js.js";
import { prisma, prisma8 } from "./prisma.js";
import { sequelize } from "./sequelize.js";
import { slonik } from "./slonik.js";
import { asStrapiTransaction } from "./strapi.js";
import { typeorm } from "./typeorm.js";
import { type TransactionWrapper, wrapper } from "./wrapper.js";

/**
 * The first match counts. `wrapper` accepts any object with a `transaction` method, so it follows the libraries that
 * have one. It precedes the rest, because an application may have added that method to a client or pool.
 */
const libraries: readonly Library[] = [
  knex,
  lucid,
  mikroOrm,
  kysely,
  typeorm,
  sequelize,
  drizzle,
  slonik,
  prisma8,
  wrapper,
  prisma,
  postgresJs,
  drivers,
];

/**
 * Recognizes the `database` argument of `lockedTransaction`. Throws `LockConfigError` for an open transaction, an
 * unknown object, or options that would be ignored.
 */
export function recognizeDatabase(value: unknown, options: object | undefined, key: string): Database {
  if (options === undefined || typeof options === "object") return findDatabase(value, options, key);
  // In plain JavaScript, a wrapper may take options that are not an object, such as TypeORM's "SERIALIZABLE". Those
  // cannot be proxied, so only its parameter count shows whether it reads them.
  const database = value as TransactionWrapper;
  if (findDatabase(value, undefined, key).mayNest && database.transaction.length >= 2) {
    return { mayNest: true, begin: (scope) => database.transaction(scope, options) };
  }
  throw new LockConfigError("transaction", options, 'an object such as { isolationLevel: "serializable" }');
}

function findDatabase(value: unknown, options: object | undefined, key: string): Database {
  for (const library of libraries) {
    const database = library.asDatabase(Object(value) as object, options, key);
    if (database !== undefined) return database;
  }
  const accepted =
    "knex, Kysely, Drizzle, Prisma, TypeORM, Sequelize, orm.em of MikroORM, Lucid, Slonik, postgres.js, a pool of pg, mysql2/promise or mariadb (not a single connection, and not with callbacks), or { transaction: (scope, options) => … }";
  throw new LockConfigError("database", value, accepted);
}

/** Recognizes the object that a library or wrapper passed to the scope. */
export function recognizeTransaction(value: unknown): Transaction {
  const trx = Object(value) as object;
  if (isExecutor(trx)) return { statements: trx };
  for (const library of libraries) {
    const transaction = library.asTransaction?.(trx);
    if (transaction !== undefined) return { statements: plainStatements(trx), ...transaction };
  }
  const statements = plainStatements(trx);
  return statements === undefined ? (asStrapiTransaction(trx) ?? {}) : { statements };
}

/** Most libraries take SQL text in a method with one of these names, so dlock assumes that of unknown ones too. */
function plainStatements(trx: object): UncertainTransaction | undefined {
  const methods = trx as Readonly<Record<string, ((sql: string) => PromiseLike<unknown>) | undefined>>;
  const name = ["query", "execute", "unsafe"].find((candidate) => typeof methods[candidate] === "function");
  return name === undefined ? undefined : { run: async (sql) => methods[name]?.(sql) };
}
