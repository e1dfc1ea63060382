import { createLocks, type Locks } from "@dlock/core";
import { lockInTransaction } from "@dlock/sql";
import { until } from "@dlock/testbed/kit";
import type { Knex } from "knex";
import { join } from "node:path";
import { test } from "vitest";
import { knexOnFile } from "../helpers/application.js";
import { openProvider } from "../helpers/fresh-database.js";
import { directory, skipMinute } from "../helpers/store.js";

const ways: Record<string, (locks: Locks, key: string, knex: Knex) => Promise<unknown>> = {
  exclusive: (locks, key) => locks.withLock(key, () => {}),
  shared: (locks, key) => locks.withLock(key, { mode: "shared" }, () => {}),
  "an expiring permit": async (locks, key) => (await locks.acquire(key, { limit: 2 })).expireIn(600_000),
  lockInTransaction: (locks, key, knex) => knex.transaction((trx) => lockInTransaction(trx, key, { locks })),
};

test.each(Object.entries(ways))("no table keeps the keys of earlier days: %s", async (_, lock) => {
  const knex = knexOnFile(join(directory(), "application.db"));
  await using locks = await createLocks(openProvider(knex), { connect: true });
  for (let index = 0; index < 300; index++) await lock(locks, `monday:${index}`, knex);
  await knex("dlock_leases_holders").update({ expires: 1 });
  await knex("dlock_leases").whereNot({ key: "" }).update({ version: 1, expires: 1 });
  skipMinute();
  let count = 0;
  // A sweep gives up if the file is busy, so the locks go on until one has finished.
  await until(async () => {
    for (let index = 0; index < 50; index++) await lock(locks, `thursday:${count++}`, knex);
    const oldKeys = (table: string) => knex(table).select("key").where("key", "like", "monday%");
    return (await oldKeys("dlock_leases").union(oldKeys("dlock_leases_holders"))).length === 0;
  }, 10_000);
});
