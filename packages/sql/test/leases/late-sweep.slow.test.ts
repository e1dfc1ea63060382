import { deadlineIn, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ServerDatabase } from "../../src/client/database/server-database.js";
import type { Bindings, Database } from "../../src/families/contract/database.js";
import { lockInTransaction, sqlProvider, type Strategy } from "../../src/index.js";
import { application, keyColumn, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const minute = 60_000;

/** Records the writes to a provider's tables, so that they can be delivered again. `before` can delay each of them. */
function recordWrites(table: string, before: (sql: string) => Promise<void> | void = () => {}) {
  const writes: { readonly sql: string; readonly bindings: Bindings; deliver(): Promise<unknown> }[] = [];
  const query: Database["query"] = Reflect.get(ServerDatabase.prototype, "query");
  const spy = vi.spyOn(ServerDatabase.prototype, "query");
  spy.mockImplementation(async function (this: Database, sql, bindings) {
    const deliver = () => query.call(this, sql, bindings, { deadline: deadlineIn(minute) });
    if (!sql.includes(table) || !/^(DELETE|INSERT)/.test(sql)) return deliver();
    await before(sql);
    return deliver().finally(() => writes.push({ sql, bindings, deliver }));
  });
  onTestFinished(() => spy.mockRestore());
  return writes;
}

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", (server) => {
  const { database, postgres } = server;

  /** The sweep starts when `sweeper` connects. */
  async function setUp(strategy: Strategy, oldKeys: readonly string[]) {
    const table = newTable();
    const open = () => {
      const provider = sqlProvider({ url: database.url }, { table, strategy });
      onTestFinished(() => provider.close());
      return provider;
    };
    const provider = open();
    await provider.createSchema();
    for (const key of oldKeys) {
      await database.query(`INSERT INTO ${table} VALUES ('${key}', '', 'gone', 1, 0, 1)`);
      if (strategy === "for-update") await database.query(`INSERT INTO ${table}_rows VALUES ('${key}')`);
    }
    return { table, provider, sweeper: open() };
  }

  test.each(["version", "for-update", "advisory"] as const)(
    "late housekeeping spares the holder and the token of a key that is in use again: %s",
    async (strategy) => {
      const { table, provider, sweeper } = await setUp(strategy, ["job"]);
      const writes = recordWrites(table);
      await sweeper.connect();
      await until(() => writes.length >= (strategy === "for-update" ? 2 : 1));
      if (strategy === "for-update") {
        await application(database.url).transaction((trx) => lockInTransaction(trx, "job", { locks: provider }));
      }
      // The transaction has also inserted its lock row and issued a token, which is not housekeeping.
      const late = writes.filter(({ sql }) => /^DELETE|UPDATE day/.test(sql));
      const deliverLate = async () => {
        for (const write of late) await write.deliver();
      };
      const holder = claim(provider, "job", minute);
      // A token ahead of the clock shows whether its row was deleted or overwritten.
      const floor = (await tryAcquire(holder, minute))! + 3_600_000_000n;
      await holder.raise?.(floor);
      await deliverLate();
      expect(await tryAcquire(claim(sweeper, "job"), minute)).toBeUndefined();
      await holder.release();
      await deliverLate();
      if (strategy === "for-update") expect(await database.query(`SELECT 1 FROM ${table}_rows`)).toHaveLength(1);
      const next = claim(sweeper, "job", minute);
      expect(await tryAcquire(next, minute)).toBeGreaterThan(floor);
      await next.release();
    },
  );

  // An attempt takes a locked row with a token for a holder's row.
  test.runIf(!postgres)("a sweep does not lock the row of a key that was used after it was selected", async () => {
    const { table, sweeper } = await setUp("for-update", ["used", "unused"]);
    const writes = recordWrites(table, async (sql) => {
      if (!sql.startsWith("DELETE lease")) return;
      await database.query(`UPDATE ${table} SET day = 1000000 WHERE ${keyColumn(server)} = 'used'`);
    });
    await sweeper.connect();
    const findRemoval = () => writes.find(({ sql }) => sql.startsWith("DELETE idle"));
    await until(() => findRemoval() !== undefined);
    expect(findRemoval()?.bindings).toEqual({ keys: ["unused"] });
  });
});
