import { createLocks } from "@dlock/core";
import {
  conditionalUpdate,
  fencedUpdate,
  lockInTransaction,
  optimisticUpdate,
  pgExecutor,
  sqlProvider,
} from "@dlock/sql";
import { isSelected, openPostgres } from "@dlock/testbed";
import postgres from "postgres";
import { expect, onTestFinished, test } from "vitest";
import { libraries } from "./libraries.js";

const place = { table: "stock", key: { id: 1 } };
const orms = (await libraries()).flatMap(({ title, native }) => {
  const [name] = /^(?:kysely|drizzle|prisma|typeorm)/.exec(title.toLowerCase()) ?? [];
  return name === undefined ? [] : [{ title, native, name }];
});

/** It never connects, because each transaction is refused first. */
const locks = sqlProvider({ url: "postgres://127.0.0.1/unused" });

async function expectUpdatesToRefuse(db: unknown, advice: string | RegExp): Promise<void> {
  await expect(
    fencedUpdate(db as never, { ...place, fence: "fence" }, { key: "k", fencingToken: 1n }, { left: 1 }),
  ).rejects.toThrow(advice);
  await expect(optimisticUpdate(db as never, { ...place, version: "version" }, () => ({ left: 1 }))).rejects.toThrow(
    advice,
  );
  await expect(conditionalUpdate(db as never, { ...place, when: { left: 2 } }, { left: 1 })).rejects.toThrow(advice);
}

test.for(orms)("$title without its executor is refused with the executor's name", async ({ native, name }) => {
  await native.transaction(async (trx) => {
    await expectUpdatesToRefuse(trx, `Wrap it in ${name}Executor(`);
    await expect(lockInTransaction(trx as never, "k", { locks })).rejects.toThrow(`Wrap it in ${name}Executor(`);
    expect(() => sqlProvider(trx as never)).toThrow(new RegExp(`${name}. Pass { url }`, "i"));
  });
});

test.runIf(isSelected("postgres"))("the errors for postgres.js name it, and what to use instead", async () => {
  const database = await openPostgres();
  onTestFinished(() => database.stop());
  const sql = postgres(database.url);
  onTestFinished(() => sql.end());
  await expect(createLocks(sql as never)).rejects.toThrow(/postgres\.js.*the URL of the same database/);
  expect(() => sqlProvider(sql as never)).toThrow("postgres.js. Pass { url }");
  expect(() => pgExecutor(sql as never)).toThrow("postgres.js. Use a client or a pool of pg");
  await expectUpdatesToRefuse(sql, "postgres.js. Use pgExecutor");
  await expect(sql.begin((trx) => lockInTransaction(trx as never, "k", { locks }))).rejects.toThrow(
    "postgres.js. Use lockedTransaction",
  );
});
