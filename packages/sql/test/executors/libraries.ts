import {
  drizzleExecutor,
  kyselyExecutor,
  mysql2Executor,
  pgExecutor,
  prismaExecutor,
  type PrismaLike,
  type SqlExecutor,
  type SqlSource,
  type TransactionalDatabase,
  typeormExecutor,
} from "@dlock/sql";
import { type Database, isSelected, openMariadb, openMysql, openPostgres } from "@dlock/testbed";
import { sql } from "drizzle-orm";
import { drizzle as drizzleOnMysql } from "drizzle-orm/mysql2";
import { drizzle as drizzleOnPostgres } from "drizzle-orm/node-postgres";
import { drizzle as drizzleOnPostgresJs } from "drizzle-orm/postgres-js";
import { Kysely, MysqlDialect, PostgresDialect, type Transaction } from "kysely";
import { createPool } from "mysql2";
import type { PoolConnection } from "mysql2/promise";
import pg from "pg";
import postgres from "postgres";
import { Sequelize, type Transaction as SequelizeTransaction } from "sequelize";
import { DataSource, type DataSourceOptions, type EntityManager } from "typeorm";
import { afterAll } from "vitest";
import { prismaClient } from "./prisma-client.js";
import { prisma8Client } from "./prisma-8-client.js";

/** A library on a server, as an application uses it. */
export interface Library {
  readonly title: string;
  /** False for a library that is built on a driver. */
  readonly isDriver: boolean;
  readonly dialect: SqlExecutor["dialect"];
  readonly pool: SqlSource;
  /** Outside of transactions. */
  readonly db: SqlExecutor;
  /** The library's own instance or pool. Sequelize has none that dlock accepts. */
  readonly instance: object | undefined;
  /** The library, as `lockedTransaction` takes it. */
  readonly native: TransactionalDatabase<unknown>;
  readonly executorOf: (trx: unknown) => SqlExecutor;
  /** Calls `work` in a transaction: commits when it resolves, rolls back when it rejects. */
  readonly transaction: <Result>(work: (trx: SqlExecutor) => Promise<Result>) => Promise<Result>;
}

/** Libraries on servers that run for all tests of the file. */
export async function libraries(): Promise<readonly Library[]> {
  const servers = await Promise.all([
    isSelected("postgres") ? openPostgres().then(postgresLibraries) : [],
    isSelected("mariadb") ? openMariadb().then((database) => mysqlLibraries(database, "mariadb")) : [],
    isSelected("mysql") ? openMysql().then((database) => mysqlLibraries(database, "mysql")) : [],
  ]);
  return servers.flat();
}

function library<Transaction>(
  parts: Pick<Library, "title" | "dialect" | "pool" | "db" | "instance">,
  native: TransactionalDatabase<Transaction>,
  executorOf: (trx: Transaction) => SqlExecutor,
): Library {
  return {
    ...parts,
    isDriver: ["pg", "mysql2"].includes(parts.title),
    native: native as TransactionalDatabase<unknown>,
    executorOf: (trx) => executorOf(trx as Transaction),
    transaction: (work) => native.transaction((trx) => work(executorOf(trx))),
  };
}

async function postgresLibraries(database: Database): Promise<readonly Library[]> {
  const pool = new pg.Pool({ connectionString: database.url });
  // Kysely and Drizzle add no error listener, so the application must (see docs/transactions.md).
  pool.on("connect", (client) => client.on("error", () => {}));
  closeAfterAll(database, () => pool.end());
  const postgresJs = postgres(database.url, { onnotice: () => {} });
  afterAll(() => postgresJs.end());
  const [dialect, drizzle, drizzleJs] = ["postgres", drizzleOnPostgres(pool), drizzleOnPostgresJs(postgresJs)] as const;
  const client = {
    async transaction<Result>(work: (client: pg.PoolClient) => Promise<Result>): Promise<Result> {
      const client = await pool.connect();
      try {
        await client.query("BEGIN");
        const result = await work(client);
        await client.query("COMMIT");
        return result;
      } catch (error) {
        await client.query("ROLLBACK");
        throw error;
      } finally {
        client.release();
      }
    },
  };
  return [
    library({ title: "pg", dialect, pool, instance: pool, db: pgExecutor(pool) }, client, pgExecutor),
    kyselyLibrary(new Kysely({ dialect: new PostgresDialect({ pool }) }), dialect, pool),
    library(
      { title: "Drizzle on pg", dialect, pool, instance: drizzle, db: drizzleExecutor(drizzle, sql, dialect) },
      drizzle,
      (tx) => drizzleExecutor(tx, sql, dialect),
    ),
    library(
      {
        title: "Drizzle on postgres.js",
        dialect,
        pool,
        instance: drizzleJs,
        db: drizzleExecutor(drizzleJs, sql, dialect),
      },
      drizzleJs,
      (tx) => drizzleExecutor(tx, sql, dialect),
    ),
    prismaLibrary(database, dialect, pool),
    prisma8Library(database, pool),
    await typeormLibrary({ type: "postgres", url: database.url }, dialect, pool),
    sequelizeLibrary(database, pool),
  ];
}

async function mysqlLibraries(database: Database, type: "mariadb" | "mysql"): Promise<readonly Library[]> {
  const core = createPool(database.url.replace("mariadb:", "mysql:"));
  const pool = core.promise();
  closeAfterAll(database, () => pool.end());
  const [dialect, drizzle] = ["mysql", drizzleOnMysql(core)] as const;
  const client = {
    async transaction<Result>(work: (connection: PoolConnection) => Promise<Result>): Promise<Result> {
      const connection = await pool.getConnection();
      try {
        await connection.beginTransaction();
        const result = await work(connection);
        await connection.commit();
        return result;
      } catch (error) {
        await connection.rollback();
        throw error;
      } finally {
        connection.release();
      }
    },
  };
  return [
    library({ title: "mysql2", dialect, pool, instance: pool, db: mysql2Executor(pool) }, client, mysql2Executor),
    kyselyLibrary(new Kysely({ dialect: new MysqlDialect({ pool: core }) }), dialect, core),
    library(
      {
        title: "Drizzle on mysql2",
        dialect,
        pool: core,
        instance: drizzle,
        db: drizzleExecutor(drizzle, sql, dialect),
      },
      drizzle,
      (tx) => drizzleExecutor(tx, sql, dialect),
    ),
    prismaLibrary(database, dialect, pool),
    await typeormLibrary({ type, url: database.url }, dialect, pool),
  ];
}

function kyselyLibrary(kysely: Kysely<unknown>, dialect: Library["dialect"], pool: SqlSource): Library {
  const scoped = {
    transaction: <Result>(work: (trx: Transaction<unknown>) => Promise<Result>) => kysely.transaction().execute(work),
  };
  const parts = { title: `Kysely on ${dialect}`, dialect, pool, instance: kysely, db: kyselyExecutor(kysely, dialect) };
  return library(parts, scoped, (trx) => kyselyExecutor(trx, dialect));
}

function prismaLibrary({ url }: Database, dialect: Library["dialect"], pool: SqlSource): Library {
  const prisma = prismaClient(url);
  afterAll(() => prisma.$disconnect());
  const scoped = {
    transaction: <Result>(work: (tx: PrismaLike) => Promise<Result>, config = {}) =>
      prisma.$transaction(work, { timeout: 60_000, ...config }),
  };
  const parts = { title: `Prisma on ${dialect}`, dialect, pool, instance: prisma, db: prismaExecutor(prisma, dialect) };
  return library(parts, scoped, (tx) => prismaExecutor(tx, dialect));
}

function prisma8Library({ url }: Database, pool: SqlSource): Library {
  const db = prisma8Client(url);
  afterAll(() => db.close());
  const parts = {
    title: "Prisma 8",
    dialect: "postgres",
    pool,
    instance: db,
    db: prismaExecutor(db, "postgres"),
  } as const;
  return library(parts, db, (tx) => prismaExecutor(tx, "postgres"));
}

async function typeormLibrary(
  options: DataSourceOptions,
  dialect: Library["dialect"],
  pool: SqlSource,
): Promise<Library> {
  const source = await new DataSource(options).initialize();
  afterAll(() => source.destroy());
  const parts = {
    title: `TypeORM on ${dialect}`,
    dialect,
    pool,
    instance: source,
    db: typeormExecutor(source.manager, dialect),
  };
  const scoped = {
    transaction: <Result>(work: (manager: EntityManager) => Promise<Result>) => source.transaction(work),
  };
  return library(parts, scoped, (manager) => typeormExecutor(manager, dialect));
}

/** Uses the executor that docs/sql-executors.md shows for this library. */
function sequelizeLibrary({ url }: Database, pool: SqlSource): Library {
  const sequelize = new Sequelize(url, { logging: false });
  afterAll(() => sequelize.close());
  const executorOf = (transaction: SequelizeTransaction | undefined): SqlExecutor => ({
    dialect: "postgres",
    transaction,
    async run(text, values) {
      try {
        const answer: unknown = await sequelize.query(text, { bind: [...values], transaction: transaction ?? null });
        if (text.startsWith("SHOW ")) return { rows: answer as unknown[], affected: 0 };
        const [, { rows, rowCount }] = answer as [unknown, { rows: unknown[]; rowCount: number }];
        return { rows, affected: rowCount };
      } catch (error) {
        throw (error as { readonly original?: unknown }).original ?? error;
      }
    },
  });
  const scoped = {
    transaction: <Result>(work: (transaction: SequelizeTransaction) => Promise<Result>) => sequelize.transaction(work),
  };
  const parts = {
    title: "Sequelize on postgres",
    dialect: "postgres",
    pool,
    instance: undefined,
    db: executorOf(undefined),
  } as const;
  return library(parts, scoped, executorOf);
}

function closeAfterAll(database: Database, close: () => Promise<void>): void {
  afterAll(async () => {
    await close();
    await database.stop();
  });
}
