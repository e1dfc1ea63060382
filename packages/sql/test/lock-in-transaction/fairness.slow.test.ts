import { lockInTransaction } from "@dlock/sql";
import { assertFasterThan, now, sleep, until } from "@dlock/testbed/kit";
import { describe, expect, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("mariadb", "mysql"))("lockInTransaction on $name", ({ database: { url } }) => {
  test.each(["version", "for-update"] as const)("lets four workers take turns with %s", async (strategy) => {
    const [knex, table] = [application(url), newTable()];
    const providers = [0, 1, 2, 3].map(() => openProvider(url, { table, strategy }));
    for (const locks of providers) await knex.transaction((trx) => lockInTransaction(trx, "account", { locks }));
    const overtakenCounts: number[] = [];
    const workers = providers.map(async (locks) => {
      while (overtakenCounts.length < 80) {
        await knex.transaction(async (trx) => {
          const grantsBefore = overtakenCounts.length;
          await lockInTransaction(trx, "account", { locks });
          overtakenCounts.push(overtakenCounts.length - grantsBefore);
          await sleep(40);
        });
      }
    });
    await Promise.all(workers);
    // A stall of the machine can cost a waiter its place, so only most of the calls have to be in turn.
    const inTurn = overtakenCounts.filter((count) => count === 2 || count === 3);
    expect(inTurn.length).toBeGreaterThan(48);
  });

  test("keeps a long wait with for-update ahead of a newcomer", async () => {
    const [knex, locks] = [application(url), openProvider(url, { table: newTable(), strategy: "for-update" })];
    const holder = await knex.transaction();
    await lockInTransaction(holder, "account", { locks });
    const blockedAt: number[] = [];
    knex.on("query", ({ sql }: { sql: string }) => {
      if (sql.includes("MAX_EXECUTION_TIME")) blockedAt.push(now());
    });
    const order: string[] = [];
    const wait = (name: string) =>
      knex.transaction(async (trx) => {
        await lockInTransaction(trx, "account", { locks });
        order.push(name);
      });
    const first = wait("first");
    await until(() => blockedAt.length >= 3);
    await sleep(600);
    const newcomer = wait("newcomer");
    await sleep(700);
    await holder.commit();
    await Promise.all([first, newcomer]);
    // The order is certain only while the third wait on the server lasts.
    assertFasterThan(now() - blockedAt[2]!, 4_000);
    expect(order).toEqual(["first", "newcomer"]);
  });
});
