import { LockConfigError } from "@dlock/core";
import { conditionalUpdate, fencedUpdate, lockInTransaction, optimisticUpdate, sqlProvider } from "@dlock/sql";
import type { Knex } from "knex";
import { describe, expect, onTestFinished, test } from "vitest";
import { applications } from "../helpers/application.js";
import { openProvider } from "../helpers/fresh-database.js";
import { directory } from "../helpers/store.js";

const all = await applications();
let tables = 0;

/** Two rows whose names a driver would convert to the same string. */
async function shop(knex: Knex): Promise<string> {
  const table = `text_${process.pid}_${(tables += 1)}`;
  await knex.schema.createTable(table, (columns) => {
    if (knex.client.config.client === "mysql2") {
      columns.charset("utf8mb4");
      columns.collate("utf8mb4_bin");
    }
    columns.string("name").primary();
    columns.integer("stock");
    columns.bigInteger("version").notNullable();
    columns.bigInteger("fence_token");
  });
  onTestFinished(() => knex.schema.dropTable(table));
  await knex(table).insert([
    { name: "a\ufffd", stock: 10, version: 1 },
    { name: "a", stock: 10, version: 1 },
  ]);
  return table;
}

const refused = ["a\ud83d", "\udd11", "a\0", "\0"];
const lock = { key: "product", fencingToken: 7n };

async function refusal(call: () => unknown): Promise<LockConfigError> {
  const error = await (async () => call())().catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(LockConfigError);
  return error as LockConfigError;
}

describe.each(all)("on $name", (application) => {
  test.each(refused)(
    "the string %j, which would match no row or the wrong one, is rejected by name and nothing is written",
    async (bad) => {
      const knex = await application.knex();
      const table = await shop(knex);
      const [key, changes] = [{ name: bad }, { stock: 0 }];
      const fields = [
        [() => fencedUpdate(knex, { table, key, fence: "fence_token" }, lock, changes), "key.name"],
        [() => conditionalUpdate(knex, { table, key, when: { stock: 10 } }, changes), "key.name"],
        [() => optimisticUpdate(knex, { table, key, version: "version" }, () => changes), "key.name"],
        [() => conditionalUpdate(knex, { table, key: { name: "a" }, when: key }, changes), "when.name"],
        [() => conditionalUpdate(knex, { table, key: { name: "a" }, when: { [bad]: 1 } }, changes), "when"],
        [() => conditionalUpdate(knex, { table, key: { [bad]: 1 }, when: { stock: 10 } }, changes), "key"],
        [() => conditionalUpdate(knex, { table, key: { name: "a" }, when: { stock: 10 } }, { [bad]: 1 }), "changes"],
        [() => fencedUpdate(knex, { table: bad, key: { name: "a" }, fence: "fence_token" }, lock, changes), "table"],
        [() => fencedUpdate(knex, { table, key: { name: "a" }, fence: bad }, lock, changes), "fence"],
        [() => fencedUpdate(knex, { table, key: { name: "a" }, fence: "fence_token" }, lock, { [bad]: 1 }), "changes"],
        [() => optimisticUpdate(knex, { table, key: { name: "a" }, version: bad }, () => changes), "version"],
      ] as const;
      for (const [call, field] of fields) expect((await refusal(call)).field).toBe(field);
      expect(await knex(table).where({ stock: 10 })).toHaveLength(2);
    },
  );

  test("an empty, long or unusual string still finds its row if it is well-formed", async () => {
    const knex = await application.knex();
    const table = await shop(knex);
    for (const name of ["", "'\"`;--", "%_\\", "🔑".repeat(60), "{}:name?"]) {
      await knex(table).insert({ name, stock: 10, version: 1 });
      await fencedUpdate(knex, { table, key: { name }, fence: "fence_token" }, lock, { stock: 9 });
      expect(await conditionalUpdate(knex, { table, key: { name }, when: { name, stock: 9 } }, { stock: 8 })).toBe(
        true,
      );
      expect(await knex(table).where({ name }).first()).toMatchObject({ stock: 8 });
    }
    expect(await knex(table).where({ stock: 10 })).toHaveLength(2);
  });

  test("a version at its maximum is an error and stays unchanged", async () => {
    const knex = await application.knex();
    const table = await shop(knex);
    const largest = String(2n ** 63n - 1n);
    await knex.raw(`UPDATE ${table} SET version = ${largest} WHERE name = 'a'`);
    // Read it as an exact integer, because a double would round it.
    const place = { table, key: { name: "a" }, version: "version" };
    const error = await refusal(() => optimisticUpdate(knex, place, () => ({ stock: 0 })));
    expect(error.field).toBe("version");
    expect(await knex(table).where({ name: "a", stock: 10 })).toHaveLength(1);
  });

  test.each(refused)("the key %j is rejected in a transaction, which stays usable", async (bad) => {
    const knex = await application.knex();
    const table = await shop(knex);
    await knex.transaction(async (trx) => {
      expect((await refusal(() => lockInTransaction(trx, bad, { locks: openProvider(knex) }))).field).toBe("key");
      await trx(table).where({ name: "a" }).update({ stock: 1 });
    });
    expect(await knex(table).where({ stock: 1 })).toHaveLength(1);
  });
});

test("a filename that is not valid text is rejected by name", async () => {
  for (const filename of ["", `${directory()}/a\0.db`, `${directory()}/a\ud83d.db`]) {
    expect((await refusal(() => sqlProvider({ filename }))).field).toBe("filename");
  }
});
