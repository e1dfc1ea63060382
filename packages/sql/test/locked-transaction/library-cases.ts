import { Database as Lucid } from "@adonisjs/lucid/database";
import type { Locks } from "@dlock/core";
import { lockedTransaction, type LockedTransactionOptions, type TransactionalDatabase } from "@dlock/sql";
import { MikroORM as MikroOnMysql } from "@mikro-orm/mysql";
import { type EntityManager, EntitySchema, MikroORM as MikroOnPostgres } from "@mikro-orm/postgresql";
import { sql as drizzleSql } from "drizzle-orm";
import { drizzle as drizzleOnMysql } from "drizzle-orm/mysql2";
import { drizzle as drizzleOnPostgres } from "drizzle-orm/node-postgres";
import { drizzle as drizzleOnPostgresJs } from "drizzle-orm/postgres-js";
import createKnex from "knex";
import { Kysely, sql as kyselySql, MysqlDialect, PostgresDialect } from "kysely";
import { createPool as createMariadbPool } from "mariadb";
import { MikroORM as Mikro7OnMysql } from "mikro-orm-7-mysql";
import { MikroORM as Mikro7OnPostgres } from "mikro-orm-7-postgresql";
import { createPool } from "mysql2";
import pg from "pg";
import postgres from "postgres";
import { Sequelize } from "sequelize";
import { type CommonQueryMethods, createPool as createSlonikPool, sql as slonikSql } from "slonik";
import { DataSource } from "typeorm";
import { afterAll } from "vitest";
import { runOnPrisma8 } from "../executors/prisma-8.js";
import { type PrismaClient, prismaClient } from "../executors/prisma-client.js";
import type { Server } from "../helpers/server.js";
import { prisma8Client } from "../executors/prisma-8-client.js";

/** Runs a statement in the transaction. */
export type Run = (sql: string) => PromiseLike<unknown>;
type Scope = (trx: unknown) => Promise<unknown>;

/** A library on a server, as an application uses it. */
export interface LibraryCase {
  readonly title: string;
  /** The `transaction` option for SERIALIZABLE, in the library's own format. */
  readonly serializable: object;
  /** Calls `lockedTransaction` with the library itself. Each case has its own call, so that the inferred type of the transaction is checked. */
  locked(locks: Locks, options: LockedTransactionOptions, task: (run: Run) => Promise<unknown>): Promise<unknown>;
  /** Runs `scope` in a transaction of the library, without dlock. */
  transaction(scope: Scope): Promise<unknown>;
  /** Runs `scope` under a savepoint of an open transaction. */
  savepoint?(outer: never, scope: Scope): Promise<unknown>;
  run(trx: never, sql: string): PromiseLike<unknown>;
}

export const key = "account";
const lowerCase = { isolationLevel: "serializable" };
const upperCase = { isolationLevel: "SERIALIZABLE" };

/** Returns an application-style wrapper with a single parameter, like most such wrappers. */
export function wrapper(transaction: (scope: Scope) => Promise<unknown>): TransactionalDatabase<never> {
  return { transaction: (scope: Scope) => transaction(scope) } as TransactionalDatabase<never>;
}

/** The libraries are closed after the tests of the file. */
export async function libraryCases(server: Server): Promise<readonly LibraryCase[]> {
  const url = server.database.url.replace(/^mariadb:/, "mysql:");
  return [
    knexCase(server, url),
    prismaCase(server.database.url),
    ...(server.postgres ? [prisma8Case(url)] : []),
    await typeormCase(server),
    sequelizeCase(url),
    await mikroOrmCase(server),
    await mikroOrm7Case(server, url),
    lucidCase(server),
    ...(server.postgres ? [...postgresCases(url), await slonikCase(url)] : mysqlCases(url)),
  ];
}

function knexCase({ postgres: isPostgres }: Server, url: string): LibraryCase {
  const knex = createKnex({ client: isPostgres ? "pg" : "mysql2", connection: url });
  afterAll(() => knex.destroy());
  return {
    title: "knex",
    serializable: lowerCase,
    locked: (locks, options, task) =>
      lockedTransaction(locks, knex, key, options, (trx) => task((sql) => trx.raw(sql))),
    transaction: (scope) => knex.transaction(scope),
    savepoint: (outer: typeof knex, scope) => outer.transaction(scope),
    run: (trx: typeof knex, sql) => trx.raw(sql),
  };
}

function prismaCase(url: string): LibraryCase {
  const prisma = prismaClient(url);
  afterAll(() => prisma.$disconnect());
  return {
    title: "Prisma",
    serializable: { isolationLevel: "Serializable" },
    locked: (locks, options, task) =>
      lockedTransaction(locks, prisma, key, options, (tx) => task((sql) => tx.$queryRawUnsafe(sql))),
    transaction: (scope) => prisma.$transaction(scope, { timeout: 60_000 }),
    savepoint: (outer: PrismaClient, scope) => outer.$transaction(scope),
    run: (tx: PrismaClient, sql) => tx.$queryRawUnsafe(sql),
  };
}

function prisma8Case(url: string): LibraryCase {
  const db = prisma8Client(url);
  afterAll(() => db.close());
  return {
    title: "Prisma 8",
    serializable: { isolationLevel: "Serializable" },
    locked: (locks, options, task) =>
      lockedTransaction(locks, db, key, options, (tx) => task((sql) => runOnPrisma8(tx, sql))),
    transaction: (scope) => db.transaction(scope),
    savepoint: (outer: typeof db, scope) => outer.transaction(scope),
    run: runOnPrisma8,
  };
}

async function typeormCase({ name, database }: Server): Promise<LibraryCase> {
  const source = await new DataSource({ type: name, url: database.url }).initialize();
  afterAll(() => source.destroy());
  return {
    title: "TypeORM",
    serializable: upperCase,
    locked: (locks, options, task) =>
      lockedTransaction(locks, source, key, options, (manager) => task((sql) => manager.query(sql))),
    transaction: (scope) => source.transaction(scope),
    savepoint: (outer: DataSource["manager"], scope) => outer.transaction(scope),
    run: (manager: DataSource["manager"], sql) => manager.query(sql),
  };
}

function sequelizeCase(url: string): LibraryCase {
  const sequelize = new Sequelize(url, { logging: false });
  afterAll(() => sequelize.close());
  return {
    title: "Sequelize",
    serializable: upperCase,
    locked: (locks, options, task) =>
      lockedTransaction(locks, sequelize, key, options, (transaction) =>
        task((sql) => sequelize.query(sql, { transaction })),
      ),
    transaction: (scope) => sequelize.transaction(scope),
    savepoint: (transaction, scope) => sequelize.transaction({ transaction }, scope),
    run: (transaction, sql) => sequelize.query(sql, { transaction }),
  };
}

export interface Account {
  id: number;
  balance: number;
}

/** Returns the global entity manager of MikroORM, and the entity of a table of accounts. */
export async function mikroOrm(
  { postgres: isPostgres, database }: Server,
  tableName = "account",
): Promise<{ em: EntityManager; entity: EntitySchema<Account>; close: () => Promise<void> }> {
  const properties = { id: { type: "number", primary: true }, balance: { type: "number" } } as const;
  const entity = new EntitySchema<Account>({ name: "Account", tableName, properties });
  const options = { clientUrl: database.url.replace(/^mariadb:/, "mysql:"), entities: [entity] };
  const orm = await (isPostgres ? MikroOnPostgres.init(options) : MikroOnMysql.init(options));
  return { em: orm.em as EntityManager, entity, close: () => orm.close() };
}

async function mikroOrmCase(server: Server): Promise<LibraryCase> {
  const { em, close } = await mikroOrm(server);
  afterAll(close);
  return {
    title: "MikroORM",
    serializable: lowerCase,
    locked: (locks, options, task) =>
      lockedTransaction(locks, em, key, options, (fork) => task((sql) => fork.execute(sql))),
    transaction: (scope) => em.fork().transactional(scope),
    savepoint: (outer: EntityManager, scope) => outer.transactional(scope),
    run: (fork: EntityManager, sql) => fork.execute(sql),
  };
}

async function mikroOrm7Case({ postgres: isPostgres }: Server, clientUrl: string): Promise<LibraryCase> {
  const options = { clientUrl, entities: [], discovery: { warnWhenNoEntities: false } };
  const orm = await (isPostgres ? Mikro7OnPostgres.init(options) : Mikro7OnMysql.init(options));
  afterAll(() => orm.close());
  const em = orm.em as Mikro7OnMysql["em"];
  return {
    title: "MikroORM 7",
    serializable: lowerCase,
    locked: (locks, options, task) =>
      lockedTransaction(locks, em, key, options, (fork) => task((sql) => fork.execute(sql))),
    transaction: (scope) => em.fork().transactional(scope),
    savepoint: (outer: typeof em, scope) => outer.transactional(scope),
    run: (fork: typeof em, sql) => fork.execute(sql),
  };
}

/** Returns the `db` service of an AdonisJS application. */
export function lucid({ postgres: isPostgres, database }: Server): Lucid {
  const main = { client: isPostgres ? "pg" : "mysql2", connection: database.url.replace(/^mariadb:/, "mysql:") };
  const logger = { trace() {}, warn() {}, error() {} };
  const emitter = { emit() {}, hasListeners: () => false };
  return new Lucid({ connection: "main", connections: { main: main as never } }, logger as never, emitter as never);
}

function lucidCase(server: Server): LibraryCase {
  const db = lucid(server);
  afterAll(() => db.manager.closeAll());
  return {
    title: "Lucid",
    serializable: lowerCase,
    locked: (locks, options, task) =>
      lockedTransaction(locks, db, key, options, (trx) => task((sql) => trx.rawQuery(sql))),
    transaction: (scope) => db.transaction(scope),
    savepoint: (outer: Lucid, scope) => outer.transaction(scope),
    run: (trx: Lucid, sql) => trx.rawQuery(sql),
  };
}

async function slonikCase(url: string): Promise<LibraryCase> {
  const pool = await createSlonikPool(url);
  afterAll(() => pool.end());
  const run = (trx: CommonQueryMethods, sql: string) => trx.query({ ...slonikSql.unsafe`SELECT 1`, sql });
  return {
    title: "Slonik",
    serializable: lowerCase,
    locked: (locks, options, task) =>
      lockedTransaction(locks, pool, key, options, (trx) => task((sql) => run(trx, sql))),
    transaction: (scope) => pool.transaction(scope),
    savepoint: (outer: CommonQueryMethods, scope) => outer.transaction(scope),
    run,
  };
}

function kyselyCase(kysely: Kysely<unknown>): LibraryCase {
  return {
    title: "Kysely",
    serializable: lowerCase,
    locked: (locks, options, task) =>
      lockedTransaction(locks, kysely, key, options, (trx) => task((sql) => kyselySql.raw(sql).execute(trx))),
    transaction: (scope) => kysely.transaction().execute(scope),
    run: (trx: Kysely<unknown>, sql) => kyselySql.raw(sql).execute(trx),
  };
}

interface DrizzleTransaction {
  execute(query: ReturnType<typeof drizzleSql.raw>): PromiseLike<unknown>;
}

function drizzleCase<Transaction extends DrizzleTransaction>(
  title: string,
  db: TransactionalDatabase<Transaction>,
): LibraryCase {
  return {
    title,
    serializable: lowerCase,
    locked: (locks, options, task) =>
      lockedTransaction(locks, db, key, options, (tx) => task((sql) => tx.execute(drizzleSql.raw(sql)))),
    transaction: (scope) => db.transaction(scope),
    savepoint: (outer: typeof db, scope) => outer.transaction(scope),
    run: (tx: Transaction, sql) => tx.execute(drizzleSql.raw(sql)),
  };
}

interface Connection {
  query(sql: string): Promise<unknown>;
  release(): unknown;
}

/** The members of a case for a plain driver, on which an application writes BEGIN and COMMIT itself. */
function byHand(connect: () => Promise<Connection>): Pick<LibraryCase, "serializable" | "transaction" | "run"> {
  return {
    serializable: lowerCase,
    async transaction(scope) {
      const connection = await connect();
      try {
        await connection.query("BEGIN");
        await scope(connection);
        await connection.query("COMMIT");
      } catch (error) {
        await connection.query("ROLLBACK");
        throw error;
      } finally {
        await connection.release();
      }
    },
    run: (connection: Connection, sql) => connection.query(sql),
  };
}

function postgresCases(url: string): readonly LibraryCase[] {
  const pool = new pg.Pool({ connectionString: url });
  const [js, belowDrizzle] = [postgres(url), postgres(url)];
  afterAll(async () => {
    await Promise.all([pool.end(), js.end(), belowDrizzle.end()]);
  });
  return [
    kyselyCase(new Kysely({ dialect: new PostgresDialect({ pool }) })),
    drizzleCase("Drizzle", drizzleOnPostgres(pool)),
    drizzleCase("Drizzle on postgres.js", drizzleOnPostgresJs(belowDrizzle)),
    {
      title: "postgres.js",
      serializable: lowerCase,
      locked: (locks, options, task) =>
        lockedTransaction(locks, js, key, options, (trx) => task((sql) => trx.unsafe(sql))),
      transaction: (scope) => js.begin(scope),
      savepoint: (outer: postgres.TransactionSql, scope) => outer.savepoint(scope),
      run: (trx: postgres.TransactionSql, sql) => trx.unsafe(sql),
    },
    {
      title: "pg",
      ...byHand(() => pool.connect()),
      locked: (locks, options, task) =>
        lockedTransaction(locks, pool, key, options, (client) => task((sql) => client.query(sql))),
      async savepoint(outer: Connection, scope) {
        await outer.query("SAVEPOINT inner_part");
        await scope(outer);
        await outer.query("RELEASE SAVEPOINT inner_part");
      },
    },
  ];
}

function mysqlCases(url: string): readonly LibraryCase[] {
  const core = createPool(url);
  const pool = core.promise();
  const mariadb = createMariadbPool(`${url.replace(/^mysql:/, "mariadb:")}?allowPublicKeyRetrieval=true`);
  afterAll(async () => {
    await Promise.all([pool.end(), mariadb.end()]);
  });
  return [
    kyselyCase(new Kysely({ dialect: new MysqlDialect({ pool: core }) })),
    drizzleCase("Drizzle", drizzleOnMysql(core)),
    {
      title: "mysql2",
      ...byHand(() => pool.getConnection()),
      locked: (locks, options, task) =>
        lockedTransaction(locks, pool, key, options, (connection) => task((sql) => connection.query(sql))),
    },
    {
      title: "mariadb",
      ...byHand(() => mariadb.getConnection()),
      locked: (locks, options, task) =>
        lockedTransaction(locks, mariadb, key, options, (connection) => task((sql) => connection.query(sql))),
    },
  ];
}
