import { createLocks, LockConfigError } from "@dlock/core";
import { Cluster, Redis } from "ioredis";
import { knex } from "knex";
import mysql from "mysql2";
import mysqlPromises from "mysql2/promise";
import pg from "pg";
import { expect, test } from "vitest";

test.each([
  ["Redis", new Redis({ lazyConnect: true }), "redisProvider(client) from @dlock/redis"],
  ["Cluster", new Cluster([{ host: "h" }], { lazyConnect: true }), "redisProvider(client) from @dlock/redis"],
  ["knex", knex({ client: "pg" }), "sqlProvider(knex) from @dlock/sql"],
  ["Pool of pg", new pg.Pool(), "sqlProvider(pool) from @dlock/sql"],
  ["Pool of mysql2", mysql.createPool({}), "sqlProvider(pool) from @dlock/sql"],
  ["Pool of mysql2/promise", mysqlPromises.createPool({}), "sqlProvider(pool) from @dlock/sql"],
])("%s in place of a provider: the error names the function to write", async (_, client, accepted) => {
  const error: unknown = await createLocks(client as never).catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(LockConfigError);
  expect((error as Error).message).toMatch(/^Expected a lock provider but got a [\w ]+\. Wrap it in [^;\n]+$/);
  expect(error).toMatchObject({ field: "where", accepted });
});

test("an entry whose options have the names of a client's members is no client", async () => {
  const entry = { url: "xx:", adapter: "dlock-x", sendCommand: "c", getConnection: "g", totalCount: 3 };
  await expect(createLocks(entry)).rejects.toMatchObject({ field: "adapter", value: "dlock-x" });
});
