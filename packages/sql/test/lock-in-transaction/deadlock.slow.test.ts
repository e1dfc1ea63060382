import { LockBackendError } from "@dlock/core";
import { lockInTransaction, type Strategy } from "@dlock/sql";
import type { Knex } from "knex";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newKey, newTable, openServers, type Server } from "../helpers/server.js";

const strategies = (server: Server): readonly Strategy[] =>
  server.postgres ? ["version", "for-update", "advisory"] : ["version", "for-update"];
const servers = await openServers("postgres", "mariadb", "mysql");
const variants = servers.flatMap((server) => strategies(server).map((strategy) => ({ ...server, strategy })));

/** Interleaves the steps of two transactions from separate applications. Their last steps wait for each other. */
async function cross(url: string, steps: readonly ((trx: Knex.Transaction) => Promise<unknown>)[][]) {
  const begun = await Promise.all(steps.map(() => application(url).transaction()));
  onTestFinished(async () => {
    for (const trx of begun) if (!trx.isCompleted()) await trx.rollback().catch(() => {});
    for (const trx of begun) await trx.executionPromise.catch(() => {});
  });
  for (const [place, trx] of begun.entries()) await steps[place]?.[0]?.(trx);
  return Promise.allSettled(
    begun.map(async (trx, place) => {
      try {
        await steps[place]?.[1]?.(trx);
      } finally {
        await trx.rollback().catch(() => {});
      }
    }),
  );
}

describe.each(variants)("on $name, $strategy", ({ database, strategy }) => {
  test("when transactions take two locks in opposite order, one fails with both keys and the other continues", async () => {
    const [one, other] = [newKey(), newKey()];
    const locks = openProvider(database.url, { strategy });
    const lock = (key: string) => (trx: Knex.Transaction) => lockInTransaction(trx, key, { locks });
    const ends = await cross(database.url, [
      [lock(one), lock(other)],
      [lock(other), lock(one)],
    ]);
    const [error, ...more] = ends.flatMap((end) => (end.status === "rejected" ? [end.reason as unknown] : []));
    expect(more).toEqual([]);
    expect(error).toBeInstanceOf(LockBackendError);
    for (const key of [one, other]) expect(String(error)).toContain(`"${key}"`);
  });

  test("a lock and an application row taken in opposite order deadlock too", async () => {
    const [key, table] = [newKey(), newTable()];
    await database.query(`CREATE TABLE ${table} (id int PRIMARY KEY)`);
    onTestFinished(async () => void (await database.query(`DROP TABLE ${table}`)));
    await database.query(`INSERT INTO ${table} VALUES (1)`);
    const row = async (trx: Knex.Transaction) => trx(table).where({ id: 1 }).forUpdate();
    const locks = openProvider(database.url, { strategy });
    const lock = (trx: Knex.Transaction) => lockInTransaction(trx, key, { locks });
    const ends = await cross(database.url, [
      [lock, row],
      [row, lock],
    ]);
    expect(ends.map(({ status }) => status).toSorted()).toEqual(["fulfilled", "rejected"]);
  });
});
