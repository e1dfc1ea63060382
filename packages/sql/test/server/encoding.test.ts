import { join } from "node:path";
import { createLocks, LockConfigError } from "@dlock/core";
import { lockInTransaction, sqlProvider } from "@dlock/sql";
import type pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { locksOf, newName, openProvider } from "../helpers/fresh-database.js";
import { application, newTable, openServers, type Server } from "../helpers/server.js";
import { connect, directory, foreign } from "../helpers/store.js";

/** Keys that some encodings merge or cannot represent. */
const similarKeys = ["a\u00a6", "a\uffe4", "a\ufffe", "a\uffff", "a\ufffd", "a\u20ac", "a🔑", "a"];

async function refusal(call: Promise<unknown>): Promise<unknown> {
  return call.then(
    () => expect.unreachable("was accepted"),
    (error: unknown) => error,
  );
}

const servers = await openServers("postgres");

describe.each(servers)("on $name, a database", (server) => {
  const made = async (encoding: string): Promise<string> => {
    const name = newName("e");
    await server.database.query(
      `CREATE DATABASE ${name} ENCODING '${encoding}' LC_COLLATE 'C' LC_CTYPE 'C' TEMPLATE template0`,
    );
    onTestFinished(async () => void (await server.database.query(`DROP DATABASE ${name} WITH (FORCE)`)));
    return server.database.url.replace(/\/[^/]*$/, `/${name}`);
  };

  test.each(["LATIN1", "EUC_JP", "WIN1252"])("in %s is rejected immediately, with advice", async (encoding) => {
    const url = await made(encoding);
    const expected = {
      code: "LOCK_CONFIG",
      field: "database",
      value: `encoding ${encoding}`,
      accepted: expect.stringContaining("ENCODING 'UTF8'") as string,
    };
    for (const strategy of ["version", "for-update", "advisory"] as const) {
      const provider = openProvider(url, { strategy });
      expect(await refusal(provider.connect())).toMatchObject(expected);
      const locks = await locksOf(provider);
      expect(await refusal(locks.acquire("a"))).toMatchObject(expected);
    }
    const knex = application(url);
    for (const strategy of ["version", "for-update"] as const) {
      const transaction = knex.transaction((trx) =>
        lockInTransaction(trx, "a", { locks: openProvider(knex, { strategy }) }),
      );
      expect(await refusal(transaction)).toMatchObject(expected);
    }
    const { rows } = (await knex.raw("SELECT 1 FROM pg_tables WHERE tablename LIKE 'dlock%'")) as {
      rows: [];
    };
    expect(rows).toEqual([]);
  });

  test.each(["UTF8", "SQL_ASCII"])("in %s keeps every key apart", async (encoding) => {
    const locks = await locksOf(openProvider(await made(encoding)));
    const set = await locks.acquireAll(similarKeys, { waitTimeout: 10_000 });
    for (const key of similarKeys) expect(await locks.inspect(key)).toMatchObject({ key, holders: [{}] });
    await set.release();
  });
});

test.runIf(servers.length > 0)("on postgres, a key is one lock whatever client_encoding a session has", async () => {
  const [{ database }] = servers as [Server];
  const table = newTable();
  const knexes = ["unicode", "LATIN1", "WIN1252"].map((encoding) => {
    const afterCreate = (raw: pg.Client, done: (error: Error | null) => void) =>
      raw.query(`SET client_encoding = '${encoding}'`, done);
    return application(database.url, { pool: { min: 0, max: 2, afterCreate } });
  });
  const [holder, ...others] = await Promise.all(knexes.map((knex) => locksOf(openProvider(knex, { table }))));
  const held = await holder!.acquire("café");
  for (const other of others) expect(await other.tryAcquire("café")).toBeUndefined();
  await held.release();
  // dlock does not change the application's session.
  const inTransaction = knexes[1]!.transaction((trx) => lockInTransaction(trx, ["a", "café"], { locks: holder! }));
  expect(await refusal(inTransaction)).toMatchObject({ code: "LOCK_CONFIG", value: "client_encoding LATIN1" });
  await knexes[1]!.transaction((trx) => lockInTransaction(trx, "coffee", { locks: holder! }));
  await knexes[0]!.transaction((trx) => lockInTransaction(trx, "café", { locks: holder! }));
});

test.each(["UTF-16le", "UTF-16be"])("an SQLite file in %s is refused, and left as it is", async (encoding) => {
  const filename = join(directory(), "locks.db");
  const side = connect(filename);
  side.exec(`PRAGMA encoding = '${encoding}'; CREATE TABLE application (a)`);
  side.close();
  const provider = sqlProvider({ filename });
  onTestFinished(() => provider.close());
  const locks = await createLocks(provider);
  for (const call of [
    () => provider.connect(),
    () => locks.acquire("a"),
    () => locks.tryAcquire("a", { mode: "shared" }),
  ]) {
    const error = await refusal(call());
    expect(error).toBeInstanceOf(LockConfigError);
    expect(error).toMatchObject({ value: filename, message: expect.stringMatching(/UTF-8.*not UTF-16/) as string });
  }
  expect(foreign(filename).prepare("SELECT name FROM sqlite_schema").all()).toEqual([{ name: "application" }]);
});

test("an SQLite file in UTF-8 keeps every key apart", async () => {
  const provider = sqlProvider({ filename: join(directory(), "locks.db") });
  onTestFinished(() => provider.close());
  const locks = await createLocks(provider);
  const set = await locks.acquireAll(similarKeys, { waitTimeout: 10_000 });
  expect(set.locks).toHaveLength(similarKeys.length);
  await set.release();
});
