import { join } from "node:path";
import { createLocks, type Locks } from "@dlock/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { newTable, openServers } from "../helpers/server.js";
import { directory } from "../helpers/store.js";

const keys = ["\uFEFFid", "\uFEFF\uFEFFid", "id", "id ", "\uFFFD", "😀"];

async function open(where: { readonly url: string; readonly [option: string]: string }): Promise<Locks> {
  const locks = await createLocks(where);
  onTestFinished(() => locks.close());
  for (const key of keys) await locks.acquire(key, { owner: key });
  return locks;
}

async function expectAllKeys(locks: Locks): Promise<void> {
  const listed: (string | undefined)[][] = [];
  for await (const { key, holders } of locks.list("*")) {
    listed.push([key, holders[0]?.owner]);
    expect(listed.length).toBeLessThanOrEqual(keys.length);
  }
  expect(new Set(listed)).toEqual(new Set(keys.map((key) => [key, key])));
}

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ postgres, database }) => {
  test.each(["version", "advisory", "for-update"])("%s lists keys byte for byte", async (strategy) => {
    await expectAllKeys(await open({ url: database.url, table: newTable(), strategy }));
  });

  test.runIf(!postgres)("the list gets past a row whose key is not UTF-8", async () => {
    const table = newTable();
    const locks = await open({ url: database.url, table });
    await database.query(
      `INSERT INTO ${table} SELECT X'FFFE', claim, owner, version, expires, day FROM ${table} WHERE \`key\` = 'id'`,
    );
    await expectAllKeys(locks);
  });
});

test("SQLite lists keys byte for byte", async () => {
  await expectAllKeys(await open({ url: `sqlite:${join(directory(), "locks.db")}` }));
});
