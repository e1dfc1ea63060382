import { createLocks } from "@dlock/core";
import { drizzleExecutor, kyselyExecutor, lockInTransaction, type SqlExecutor } from "@dlock/sql";
import { sql } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";
import { Kysely, PostgresDialect } from "kysely";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("a connection that breaks during the wait", ({ database }) => {
  // Without a listener, the error is uncaught, which fails the run.
  test.each([
    ["Kysely", 0],
    ["Kysely", 0.1],
    ["Drizzle", 0.1],
  ])("only rejects the call under %s, after %s seconds", async (library, seconds) => {
    const pool = new pg.Pool({ connectionString: database.url });
    onTestFinished(() => pool.end());
    await using locks = await createLocks(
      openProvider(library === "Kysely" ? pool : database.url, { table: newTable() }),
    );
    await locks.acquire("key");
    let failure: unknown;
    const wait = async (trx: SqlExecutor) => {
      const [session] = (await trx.run("SELECT pg_backend_pid() AS id", [])).rows as { id: number }[];
      const waiting = lockInTransaction(trx, "key", { locks }).catch((error: unknown) => error);
      await database.query(`SELECT pg_sleep(${seconds}), pg_terminate_backend(${session?.id})`);
      failure = await waiting;
    };
    const transaction =
      library === "Kysely"
        ? new Kysely({ dialect: new PostgresDialect({ pool }) })
            .transaction()
            .execute((trx) => wait(kyselyExecutor(trx, "postgres")))
        : drizzle(pool).transaction((tx) => wait(drizzleExecutor(tx, sql, "postgres")));
    await expect(transaction).rejects.toBeInstanceOf(Error);
    expect(failure).toMatchObject({ code: "LOCK_BACKEND" });
  });
});
