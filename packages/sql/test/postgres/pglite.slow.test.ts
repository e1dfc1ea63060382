import { createLocks } from "@dlock/core";
import { freePort } from "@dlock/testbed";
import { PGlite } from "@electric-sql/pglite";
import { PGLiteSocketServer } from "@electric-sql/pglite-socket";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application } from "../helpers/server.js";

const [db, port] = [await PGlite.create(), await freePort()];
const server = new PGLiteSocketServer({ db, port, host: "127.0.0.1", maxConnections: 20 });
await server.start();
afterAll(async () => {
  await server.stop();
  await db.close();
});
// As `prisma dev` prints it.
const query =
  "sslmode=disable&connection_limit=10&connect_timeout=0&max_idle_connection_lifetime=0&pool_timeout=0&socket_timeout=0";
const url = `postgres://postgres:postgres@127.0.0.1:${port}/postgres?${query}`;

test.each(["advisory", "for-update"])("%s is refused, because all clients share one session", async (strategy) => {
  await expect(createLocks(`${url}&strategy=${strategy}`, { connect: true })).rejects.toThrow("PGlite");
});

test("keys with quotes, backslashes and placeholders stay text", async () => {
  const locks = await createLocks(url);
  onTestFinished(() => locks.close());
  const key = `it's \\' "$1" $& \\`;
  await locks.acquire(key, { owner: key, mode: "shared" });
  expect(await locks.inspect(key)).toMatchObject({ holders: [{ owner: key }] });
  expect((await db.query("SELECT key FROM dlock_leases WHERE key = $1", [key])).rows).toHaveLength(1);
});

test("version excludes other clients, and leaves nothing in their session", async () => {
  const state = `SELECT name, setting FROM pg_settings UNION ALL SELECT name, statement FROM pg_prepared_statements`;
  const before = await db.query(state);
  let [inside, done] = [0, 0];
  const work = async () => {
    const locks = await createLocks(url);
    onTestFinished(() => locks.close());
    for (let round = 0; round < 10; round++) {
      await locks.withLock("job", async () => {
        inside += 1;
        await locks.inspect("job");
        expect(inside).toBe(1);
        inside -= 1;
        done += 1;
      });
    }
  };
  await Promise.all([work(), work(), work()]);
  expect(done).toBe(30);
  expect((await db.query(state)).rows).toEqual(before.rows);
});

test("the search path that the application sets decides where the table is", async () => {
  await db.exec("CREATE SCHEMA shop");
  onTestFinished(async () => void (await db.exec("SET search_path = public")));
  const afterCreate = (client: { query(sql: string, done: () => void): void }, done: () => void) =>
    client.query("SET search_path = shop", done);
  await openProvider(application(url, { pool: { afterCreate } }), { table: "own_locks" }).connect();
  const { rows } = await db.query("SELECT schemaname FROM pg_tables WHERE tablename = 'own_locks'");
  expect(rows).toEqual([{ schemaname: "shop" }]);
});
