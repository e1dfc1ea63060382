import { createLocks } from "@dlock/core";
import { drizzle as drizzleOnMysql } from "drizzle-orm/mysql2";
import { drizzle as drizzleOnPostgres } from "drizzle-orm/node-postgres";
import {
  DefaultQueryExecutor,
  Kysely,
  MysqlDialect,
  PostgresDialect,
  SingleConnectionProvider,
  Transaction,
} from "kysely";
import { createPool } from "mysql2";
import { createConnection } from "mysql2/promise";
import pg from "pg";
import { DataSource } from "typeorm";
import { describe, expect, onTestFinished, test } from "vitest";
// The test reads the state of a transaction, so it needs the sources instead of the built package.
import { executorOf } from "../../src/executors/executor-of.js";
import { TransactionRunner } from "../../src/executors/transaction-runner.js";
import { type LibraryTransaction, lockInTransaction, type SqlExecutor, sqlProvider } from "../../src/index.js";
import { transactionState } from "../../src/lock-in-transaction/steps/state.js";
import { newKey, openServers } from "../helpers/server.js";

type Transact = <Result>(work: (trx: LibraryTransaction) => Promise<Result>) => Promise<Result>;

describe.each(await openServers("postgres", "mariadb", "mysql"))("one connection to $name", (server) => {
  const url = server.database.url.replace("mariadb:", "mysql:");

  async function connect<Client extends { end(): Promise<unknown> }>(open: Promise<Client>): Promise<Client> {
    const client = await open;
    onTestFinished(async () => void (await client.end()));
    return client;
  }
  const connectPg = () => connect(new pg.Client(url).connect());

  function openKysely() {
    const dialect = server.postgres
      ? new PostgresDialect({ pool: new pg.Pool({ connectionString: url, max: 1 }) })
      : new MysqlDialect({ pool: createPool({ uri: url, connectionLimit: 1 }) });
    const db = new Kysely<unknown>({ dialect });
    onTestFinished(() => db.destroy());
    /** Builds a transaction as older releases do: it does not notice its end. */
    const unguarded = async (trx: Transaction<unknown>) => {
      const provider = new SingleConnectionProvider(await trx.getExecutor().provideConnection(async (own) => own));
      const executor = new DefaultQueryExecutor(dialect.createQueryCompiler(), dialect.createAdapter(), provider);
      return new Transaction<unknown>({ config: { dialect }, dialect, driver: dialect.createDriver(), executor });
    };
    return { db, unguarded };
  }

  const libraries: Readonly<Record<string, () => Promise<Transact>>> = {
    async "the driver"() {
      const connection = server.postgres ? await connectPg() : await connect(createConnection(url));
      const send = (sql: string) => (connection as { query(sql: string): Promise<unknown> }).query(sql);
      return (work) => send("BEGIN").then(() => work(connection).finally(() => send("COMMIT")));
    },
    async "Drizzle's savepoints"() {
      if (server.postgres) {
        const db = drizzleOnPostgres(await connectPg());
        return (work) => db.transaction((tx) => tx.transaction(work));
      }
      const db = drizzleOnMysql(await connect(createConnection(url)));
      return (work) => db.transaction((tx) => tx.transaction(work));
    },
    async Kysely() {
      const { db } = openKysely();
      return (work) => db.transaction().execute(work);
    },
    async "Kysely 0.28.8, which runs the statements of one that has ended,"() {
      const { db, unguarded } = openKysely();
      return (work) => db.transaction().execute(async (trx) => work(await unguarded(trx)));
    },
    async "Kysely 0.29.0, whose derived objects miss the commit,"() {
      const { db, unguarded } = openKysely();
      return async (work) => {
        const trx = await db.startTransaction().execute();
        const derived = await unguarded(trx);
        return work(Object.assign(trx, { withoutPlugins: () => derived })).finally(() => trx.commit().execute());
      };
    },
    async "TypeORM's query runner"() {
      const source = await new DataSource({ type: server.name, url }).initialize();
      const runner = source.createQueryRunner();
      onTestFinished(() => runner.release().then(() => source.destroy()));
      return (work) => runner.manager.transaction(work);
    },
  };

  describe.each(["version", "for-update"] as const)("with %s", (strategy) => {
    test.for(Object.entries(libraries))("each transaction of %s takes its own locks", async ([, open]) => {
      const transact = await open();
      const provider = sqlProvider({ url }, { strategy });
      onTestFinished(() => provider.close());
      await using locks = await createLocks(provider, { waitTimeout: 20_000 });
      const lock = (key: string, waitTimeout?: number) =>
        transact(async (trx) => {
          await lockInTransaction(trx, key, { locks, waitTimeout });
          expect(await locks.tryAcquire(key)).toBeUndefined();
          return transactionState(new TransactionRunner(executorOf<SqlExecutor>("trx", trx)));
        });
      const [first, last] = [newKey(), newKey()];
      await lock(first);
      await expect(locks.withLock(first, () => lock(first, 0))).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
      await lock(first);
      const { lockedKeys, lockedRows, rowTokens, pinnedClaims } = await lock(last);
      expect([...lockedKeys]).toEqual([last]);
      expect(Math.max(lockedRows.size, rowTokens.size, pinnedClaims.size)).toBeLessThanOrEqual(1);
    });
  });
});
