import { createLocks } from "@dlock/core";
import { conditionalUpdate, lockInTransaction, sqlProvider } from "@dlock/sql";
import { drizzle as drizzleOnNeonHttp } from "drizzle-orm/neon-http";
import { drizzle as drizzleOnNeon } from "drizzle-orm/neon-serverless";
import { drizzle as drizzleOnProxy } from "drizzle-orm/pg-proxy";
import { drizzle as drizzleOnPglite } from "drizzle-orm/pglite";
import { drizzle as drizzleOnSqlite } from "drizzle-orm/sqlite-proxy";
import { Kysely, SqliteDialect } from "kysely";
import mariadb from "mariadb";
import postgres from "postgres";
import { Sequelize } from "sequelize";
import { DataSource } from "typeorm";
import { describe, expect, onTestFinished, test } from "vitest";
import { drizzleDialectOf } from "../../src/executors/drizzle.js";
import { openServers } from "../helpers/server.js";

/** It never connects, because each object is refused first. */
const locks = sqlProvider({ url: "postgres://127.0.0.1/unused" });
const sell = (db: unknown) =>
  conditionalUpdate(db as never, { table: "stock", key: { id: 1 }, when: { units: 2 } }, { units: 1 });
const unused = (): never => expect.fail("a statement was sent");

async function expectRefusals(db: unknown, advice: string): Promise<void> {
  const refusal = { code: "LOCK_CONFIG", message: expect.stringContaining(advice) };
  await expect(sell(db)).rejects.toMatchObject({ ...refusal, field: "db" });
  await expect(lockInTransaction(db as never, "k", { locks })).rejects.toMatchObject({ ...refusal, field: "trx" });
}

test.for<[string, () => unknown, string]>([
  ["Kysely on SQLite", () => new Kysely({ dialect: new SqliteDialect({ database: unused }) }), "pass kyselyExecutor("],
  ["Drizzle on SQLite", () => drizzleOnSqlite(unused), "pass drizzleExecutor("],
  ["Drizzle on a driver that counts no rows", () => drizzleOnProxy(unused), "pass drizzleExecutor("],
  [
    "TypeORM on CockroachDB",
    () => new DataSource({ type: "cockroachdb", timeTravelQueries: false }),
    "pass typeormExecutor(",
  ],
  ["Sequelize", () => new Sequelize("postgres://127.0.0.1/unused"), "pass an SqlExecutor"],
  ["nothing", () => undefined, "pass an SqlExecutor"],
])("%s is refused before any statement", ([, create, advice]) => expectRefusals(create(), advice));

test("the errors for postgres.js name it, and what to use instead", async () => {
  const client = postgres("postgres://127.0.0.1/unused");
  onTestFinished(() => client.end());
  await expect(createLocks(client as never)).rejects.toThrow(/postgres\.js.*the URL of the same database/);
  expect(() => sqlProvider(client as never)).toThrow("postgres.js. Pass { url }");
  await expectRefusals(client, "postgres.js. Use lockedTransaction");
});

test("an executor of your own is used although it keeps an entity manager", async () => {
  const { manager } = new DataSource({ type: "cockroachdb", timeTravelQueries: false });
  const run = async () => ({ rows: [], affected: 1 });
  expect(await sell({ dialect: "postgres", transaction: undefined, manager, run })).toBe(true);
});

test("Drizzle is recognized on the other drivers that count rows like pg", () => {
  const databases = [drizzleOnPglite.mock(), drizzleOnNeon.mock(), drizzleOnNeonHttp.mock()];
  expect(databases.map(drizzleDialectOf)).toEqual(["postgres", "postgres", "postgres"]);
});

describe.each(await openServers("mariadb"))("on $name", ({ database }) => {
  test("a connection of the driver mariadb is not mistaken for one of mysql2", async () => {
    const connection = await mariadb.createConnection(database.url.replace("mysql:", "mariadb:"));
    onTestFinished(() => connection.end());
    await expectRefusals(connection, "pass an SqlExecutor");
  });
});
