import { createRequire } from "node:module";
import { createLocks, LockConfigError } from "@dlock/core";
import { lockInTransaction, sqlProvider, type SqlSource } from "@dlock/sql";
import createKnex from "knex";
import { createPool, createPoolCluster } from "mysql2";
import { createPool as createPromisePool } from "mysql2/promise";
import pg from "pg";
import { expect, onTestFinished, test, vi } from "vitest";
import { newKey, openServers } from "../helpers/server.js";

const require = createRequire(import.meta.url);
const servers = await openServers("postgres", "mariadb", "mysql");

/** A pool that has one connection, which the application has taken. */
async function fullPools(url: string): Promise<readonly SqlSource[]> {
  if (url.startsWith("postgres")) {
    const { username, password, hostname, port, pathname } = new URL(url);
    const database = pathname.slice(1);
    const onConnect = vi.fn<(client: pg.ClientBase) => void>();
    const address = { user: username, password: () => password, host: hostname, port: Number(port), database };
    const pool = new pg.Pool({ ...address, max: 1, onConnect });
    const client = await pool.connect();
    onTestFinished(async () => {
      client.release();
      expect(onConnect.mock.calls.length).toBeGreaterThan(1);
      // This would reject if dlock had closed the pool.
      await pool.query("SELECT 1");
      await pool.end();
    });
    return [pool];
  }
  const settings = { uri: url.replace("mariadb:", "mysql:"), connectionLimit: 1 };
  const [core, promised] = [createPool(settings), createPromisePool(settings)];
  for (const pool of [core.promise(), promised]) {
    const connection = await pool.getConnection();
    onTestFinished(async () => {
      connection.release();
      await pool.query("SELECT 1");
      await pool.end();
    });
  }
  return [core, promised];
}

test.each(servers)("on $name, every strategy works beside a pool that is full, and leaves it open", async (server) => {
  for (const pool of await fullPools(server.database.url)) {
    for (const strategy of ["version", "for-update", "advisory"] as const) {
      const provider = sqlProvider(pool, { strategy });
      await using locks = await createLocks(provider);
      const key = newKey();
      const held = await locks.acquire(key);
      expect(await locks.tryAcquire(key)).toBeUndefined();
      await held.release();
      await locks.close();
      await provider.close();
    }
  }
});

/** The oldest versions that may be installed beside the package. */
const oldest = ["knex", "mysql2", "pg"] as const;

test("the oldest libraries that are tested are the oldest that the package accepts", () => {
  const { peerDependencies } = require("../../package.json") as {
    readonly peerDependencies: Readonly<Record<string, string>>;
  };
  for (const name of oldest) {
    const { version } = require(`${name}-oldest/package.json`) as { readonly version: string };
    expect(peerDependencies[name]).toMatch(new RegExp(`^(?:\\^|>=)${version}\\b`));
  }
});

test.each(servers)("on $name, locks work with the oldest knex and the oldest driver", async ({ name, database }) => {
  const connection = database.url.replace("mariadb:", "mysql:");
  // The old versions are used with the current types.
  const { knex: createOldKnex } = require("knex-oldest") as { readonly knex: typeof createKnex };
  const { createPool: createOldPool } = require("mysql2-oldest/promise") as {
    readonly createPool: typeof createPromisePool;
  };
  const { Pool: OldPool } = require("pg-oldest") as typeof pg;
  const knex = createOldKnex({ client: name === "postgres" ? "pg" : "mysql2", connection });
  onTestFinished(() => knex.destroy());
  const pool = name === "postgres" ? new OldPool({ connectionString: connection }) : createOldPool(connection);
  onTestFinished(() => pool.end());
  for (const source of [knex, pool]) {
    for (const strategy of ["version", "for-update", "advisory"] as const) {
      const provider = sqlProvider(source as SqlSource, { strategy });
      await using locks = await createLocks(provider);
      const key = newKey();
      const held = await locks.acquire(key);
      expect(await locks.tryAcquire(key)).toBeUndefined();
      await held.release();
      if (source === knex && strategy === "version") {
        await knex.transaction(async (trx) => {
          await lockInTransaction(trx, key, { locks });
          expect(await locks.tryAcquire(key)).toBeUndefined();
        });
      }
      await locks.close();
      await provider.close();
    }
  }
});

test("a value that is not a database is rejected with a one-line fix", async () => {
  const knex = createKnex({ client: "pg" });
  const client = new pg.Client();
  const cases: readonly (readonly [unknown, RegExp])[] = [
    ["postgres://app:secret@db/app", /expected the URL in an object, sqlProvider\(\{ url \}\), or createLocks\(url\)$/],
    [{ pool: new pg.Pool() }, /expected the pool itself: sqlProvider\(pool, options\)$/],
    [createPoolCluster(), /pool: "a cluster or a mock" is not accepted; expected a pool of one server, or \{ url \}\./],
    [{ knex }, /expected the knex itself: sqlProvider\(knex, options\)$/],
    [
      client,
      /where: an object is not accepted; expected a pool of pg or mysql2, .*: not a single connection\. In a test/,
    ],
    [new Map(), /expected a pool of pg or mysql2, a knex, \{ url \} or \{ filename \}\. In a test/],
    [{ query() {}, connect() {} }, /a mock with createLocks\("memory:"\)$/],
    [{ totalCount: 0, options: {} }, /a mock with createLocks\("memory:"\)$/],
    [{ getConnection() {} }, /a mock with createLocks\("memory:"\)$/],
    [undefined, /expected a pool of pg or mysql2/],
    [() => {}, /a function is not accepted.*pass a URL to createLocks, or "memory:" instead of a mock$/],
    [{ filname: "x" }, /"filname" is not accepted; expected only filename, driver$/],
  ];
  for (const [where, message] of cases) {
    const refused = () => sqlProvider(where as SqlSource);
    expect(refused).toThrow(LockConfigError);
    expect(refused).toThrow(message);
    expect(refused).not.toThrow(/\n|secret/);
  }
});
