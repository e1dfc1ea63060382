import { join } from "node:path";
import { LockConfigError } from "@dlock/core";
import { type KnexLike, sqlProvider, type VersionProvider } from "@dlock/sql";
import createKnex from "knex";
import type { Knex } from "knex";
import { expect, onTestFinished, test, vi } from "vitest";
import { Libsql } from "../helpers/application.js";
import { claim, directory, tryAcquire } from "../helpers/store.js";

function application(settings: Partial<Knex.Config> = {}): { readonly knex: Knex; readonly filename: string } {
  const filename = join(directory(), "application.db");
  const log = { warn: () => {} };
  const knex = createKnex({ client: Libsql, connection: { filename }, useNullAsDefault: true, log, ...settings });
  onTestFinished(() => knex.destroy());
  return { knex, filename };
}

function fromKnex(knex: KnexLike): VersionProvider {
  const provider = sqlProvider(knex, { strategy: "version" });
  onTestFinished(() => provider.close());
  return provider;
}

test("an application that fills its pool keeps its locks", async () => {
  const { knex } = application({ pool: { min: 0, max: 1 }, acquireConnectionTimeout: 100 });
  const provider = fromKnex(knex);
  const transaction = await knex.transaction();
  await expect(knex.raw("SELECT 1")).rejects.toThrow(/Timeout acquiring a connection/);
  const holder = claim(provider, "key");
  expect(await tryAcquire(holder)).toBeTypeOf("bigint");
  expect(await holder.renew(1_000)).toBe(true);
  await holder.release();
  await transaction.rollback();
});

test("a transaction is rejected as a knex instance, because its rollback would undo locks", async () => {
  const { knex } = application();
  const transaction = await knex.transaction();
  expect(() => fromKnex(transaction)).toThrow(LockConfigError);
  expect(() => fromKnex(transaction)).toThrow(/cannot use a knex transaction.*Pass the knex instance instead/);
  await transaction.rollback();
});

test("a knex for another database is rejected, as is anything that is not a knex", () => {
  const oracle = { client: { driverName: "oracledb", acquireRawConnection: () => {} } };
  expect(() => fromKnex(oracle)).toThrow(
    /knex: "oracledb" is not accepted; expected a knex instance with client "pg", "mysql2"/,
  );
  for (const other of [{ client: undefined }, { client: {} }, () => {}]) {
    expect(() => fromKnex(other as KnexLike)).toThrow(LockConfigError);
  }
});

test("an in-memory knex is rejected, because other processes could not see the locks", async () => {
  const { knex } = application({ connection: { filename: ":memory:" } });
  await expect(fromKnex(knex).connect()).rejects.toMatchObject({
    code: "LOCK_CONFIG",
    field: "knex",
    value: ":memory:",
  });
});

test("only the connection that was opened here is closed", async () => {
  const { knex } = application();
  const provider = fromKnex(knex);
  await tryAcquire(claim(provider, "key"));
  await provider.close();
  expect(await knex.raw("SELECT count(*) AS rows FROM dlock_leases WHERE key = 'key'")).toEqual([{ rows: 1 }]);
});

test("the application's naming, its integers and its async configuration do not reach the locks", async () => {
  const file = join(directory(), "application.db");
  const { knex } = application({
    connection: async () => ({ filename: file, options: { safeIntegers: true } }),
    postProcessResponse: () => "shaped",
    wrapIdentifier: (name, wrap) => wrap(name.toUpperCase()),
  });
  const provider = fromKnex(knex);
  const token = await tryAcquire(claim(provider, "key"));
  const [seen] = (await provider.inspect("key")).holders;
  expect(seen).toEqual({
    owner: "test",
    mode: "exclusive",
    fencingToken: token,
    since: expect.any(Number) as number,
    expiresIn: expect.any(Number) as number,
  });
});

test("a full disk causes a retryable LockBackendError and keeps the last state, and the application's connection hook runs", async () => {
  let pages = 1_000;
  const { knex } = application({
    pool: {
      afterCreate: (connection: { exec(sql: string): void }, done: (error?: Error) => void) => {
        connection.exec(`PRAGMA max_page_count = ${pages}`);
        done();
      },
    },
  });
  const first = fromKnex(knex);
  const holder = claim(first, "key");
  await tryAcquire(holder);
  pages = 1;
  const second = fromKnex(knex);
  const filler = Array.from({ length: 200 }, (_, index) =>
    tryAcquire(claim(second, `${index} ${"x".repeat(900)}`), 60_000),
  );
  const failures = (await Promise.allSettled(filler)).filter((outcome) => outcome.status === "rejected");
  expect(failures.length).toBeGreaterThan(100);
  for (const { reason } of failures) {
    expect(reason).toMatchObject({ code: "LOCK_BACKEND", retryable: true, cause: { code: "SQLITE_FULL" } });
  }
  expect(await holder.renew(1_000)).toBe(true);
  await holder.release();
  expect(await tryAcquire(claim(second, "key"))).toBeTypeOf("bigint");
});

test("knex prints nothing to the console", async () => {
  const consoleSpies = (["log", "warn", "error", "info", "debug"] as const).map((name) => vi.spyOn(console, name));
  const written = [vi.spyOn(process.stdout, "write"), vi.spyOn(process.stderr, "write")];
  onTestFinished(() => [...consoleSpies, ...written].forEach((spy) => spy.mockRestore()));
  const file = sqlProvider({ filename: join(directory(), "locks.db") }, { strategy: "version" });
  await file.connect();
  await file.close();
  const broken = sqlProvider({ filename: "/nowhere/locks.db" }, { strategy: "version" });
  await expect(broken.connect()).rejects.toThrow();
  for (const spy of [...consoleSpies, ...written]) expect(spy).not.toHaveBeenCalled();
});
