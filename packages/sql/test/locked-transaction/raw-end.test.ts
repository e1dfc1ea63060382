import { createLocks } from "@dlock/core";
import { lockedTransaction } from "@dlock/sql";
import type { Knex } from "knex";
import { describe, expect, onTestFinished, test } from "vitest";
import { countRoundTrips } from "../helpers/round-trips.js";
import { application, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("raw SQL in a task of knex on $name", ({ database }) => {
  const refusal = { code: "LOCK_CONFIG", value: "ended by the task", transactionOutcome: "unknown" };

  async function setUp() {
    const [knex, locks] = [application(database.url, { pool: { min: 0, max: 1 } }), await createLocks("memory:")];
    onTestFinished(() => locks.close());
    const wrapper = { transaction: (scope: (trx: Knex.Transaction) => Promise<void>) => knex.transaction(scope) };
    /** The task ignores the errors of its statements. */
    const run = (statements: readonly string[], db: object = knex) =>
      lockedTransaction(locks, db as Knex, "key", async (trx) => {
        for (const sql of statements) await trx.raw(sql).catch(() => {});
      });
    return { run, wrapper };
  }

  test.for(
    [["ROLLBACK"], ["BEGIN", "COMMIT", "SELECT 1"], ["ROLLBACK", "BEGIN"], ["COMMIT", "BEGIN", "SELECT 1 / 0"]].map(
      (sql) => ({ sql }),
    ),
  )("$sql makes the call reject, and the connection's next transaction commits", async ({ sql }) => {
    const { run, wrapper } = await setUp();
    await expect(run(sql)).rejects.toMatchObject(refusal);
    await expect(run(sql, wrapper)).rejects.toMatchObject(refusal);
    await run(["SELECT 1"]);
  });

  test("a COMMIT that fails is noticed, although its error precedes the status", async () => {
    const [{ run }, table] = [await setUp(), newTable()];
    await database.query(`CREATE TABLE ${table} (id int UNIQUE DEFERRABLE INITIALLY DEFERRED)`);
    // The server sends the error before it has deleted the files of these tables.
    const slowCleanUp = `DO $$ BEGIN FOR n IN 1..50 LOOP EXECUTE format('CREATE TABLE ${table}_%s (id int)', n); END LOOP; END $$`;
    await expect(run([slowCleanUp, `INSERT INTO ${table} VALUES (1), (1)`, "COMMIT"])).rejects.toMatchObject(refusal);
  });

  test("a rollback to a savepoint is allowed, and the check costs no round trip", async () => {
    const { run } = await setUp();
    await run([]);
    const statements = ["SAVEPOINT helper", "ROLLBACK TO helper"];
    expect(await countRoundTrips(database.url, () => run(statements))).toBe(statements.length + 2);
  });
});
