import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks } from "@dlock/core";
import { allowNestedTransactions, lockedTransaction, type TransactionalDatabase } from "@dlock/sql";
import type { Knex } from "knex";
import { describe, expect, onTestFinished, test } from "vitest";
import { newTable, openServers } from "../helpers/server.js";

interface Scope {
  readonly trx: Knex.Transaction;
  readonly commit: () => Promise<void>;
  readonly rollback: () => Promise<void>;
  readonly onCommit: (hook: () => void) => void;
}

// Strapi's ES modules work only in a bundler.
const require = createRequire(import.meta.url);
const { Database } = require("@strapi/database") as {
  Database: new (config: object) => TransactionalDatabase<Scope> & { destroy(): Promise<void> };
};

describe.each(await openServers("postgres", "mariadb", "mysql"))("Strapi on $name", ({ database, postgres }) => {
  async function setUp() {
    const [table, locks, link] = [newTable(), await createLocks("memory:"), await database.link()];
    const connection = postgres
      ? { client: "postgres", connection: { connectionString: link.url } }
      : { client: "mysql", connection: { uri: link.url.replace(/^mariadb:/, "mysql:") } };
    const db = new Database({ connection, settings: { migrations: { dir: join(tmpdir(), table) } } });
    onTestFinished(async () => void (await Promise.all([db.destroy(), locks.close()])));
    await database.query(`CREATE TABLE ${table} (id int)`);
    const insert = (id: number, next: (scope: Scope) => unknown = () => {}) =>
      lockedTransaction(locks, db, table, async (scope) => {
        await scope.trx(table).insert({ id });
        await next(scope);
        return id;
      });
    const ids = async () => (await database.query(`SELECT id FROM ${table} ORDER BY id`)).map(({ id }) => id);
    return { db, link, insert, ids };
  }

  test("a nested call is rejected, unless a test suite allows it", async () => {
    const { db, insert, ids } = await setUp();
    const nested = { code: "LOCK_CONFIG", message: expect.stringContaining("inside an open transaction") as string };
    await expect(db.transaction(() => insert(1))).rejects.toMatchObject(nested);
    onTestFinished(allowNestedTransactions());
    await db.transaction(() => insert(2));
    expect(await ids()).toEqual([2]);
  });

  test("an outermost call may use the hooks, and end its transaction itself", async () => {
    const { insert, ids } = await setUp();
    const hooks: string[] = [];
    expect(await insert(1, ({ onCommit }) => onCommit(() => hooks.push("committed")))).toBe(1);
    expect(await insert(2, ({ commit }) => commit())).toBe(2);
    expect(await insert(3, ({ rollback }) => rollback())).toBe(3);
    await expect(insert(4, () => Promise.reject(new Error("declined")))).rejects.toThrow("declined");
    expect([await ids(), hooks]).toEqual([[1, 2], ["committed"]]);
  });

  test("a COMMIT without a reply is not taken for a success", async () => {
    const { link, insert } = await setUp();
    link.intercept((data) => {
      if (Buffer.from(data).includes("COMMIT;")) link.cut();
      return undefined;
    });
    await expect(insert(1)).rejects.toMatchObject({ code: "LOCK_BACKEND", transactionOutcome: "unknown" });
  });

  test.runIf(postgres)("a statement error that the task catches is reported as a rollback", async () => {
    const { insert } = await setUp();
    const caught = insert(1, ({ trx }) => trx.raw("SELECT 1 / 0").catch(() => {}));
    await expect(caught).rejects.toMatchObject({ transactionOutcome: "rolled-back" });
  });
});
