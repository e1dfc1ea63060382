import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLocks, type Locks } from "@dlock/core";
import { type SqlOptions, sqlProvider } from "@dlock/sql";
import { createPool } from "mysql2/promise";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { application, newKey, newTable, openServers, type Server } from "../helpers/server.js";

const servers = await openServers("postgres", "mariadb", "mysql");
const closing: Locks[] = [];
// Close concurrently and before the servers stop, because `close` keeps trying to undo an interrupted call.
afterAll(async () => void (await Promise.all(closing.map((locks) => locks.close()))));

/** A user for this test, and a way to change its password that forces an immediate reconnect. */
async function newUser({ postgres, database }: Server) {
  const name = newTable();
  const [create, change] = postgres
    ? [`CREATE ROLE ${name} SUPERUSER LOGIN PASSWORD`, `ALTER ROLE ${name} PASSWORD`]
    : [`CREATE USER ${name}@'%' IDENTIFIED BY`, `ALTER USER ${name}@'%' IDENTIFIED BY`];
  await database.query(`${create} 'token%1'`);
  if (!postgres) await database.query(`GRANT ALL ON *.* TO ${name}@'%'`);
  const url = new URL(database.url);
  [url.username, url.password] = [name, ""];
  const rotate = async (password: string) => {
    await database.query(`${change} '${password}'`);
    for (const { id } of await database.sessions()) await database.terminate(id);
  };
  return { name, url: url.href, rotate };
}

describe.each(servers)("$name", (server) => {
  const table = newTable();

  async function outlast(where: Parameters<typeof createLocks>[0], change: () => Promise<void>): Promise<void> {
    const locks = await createLocks(where);
    closing.push(locks);
    const held = await locks.acquire(newKey());
    await change();
    expect(await locks.withLock(newKey(), async () => "works")).toBe("works");
    await held.release();
  }

  test.each(["version", "for-update", "advisory"] as const)(
    "%s: receives the current password on each connect",
    async (strategy) => {
      const user = await newUser(server);
      let current = "token%1";
      await outlast({ url: user.url, password: async () => current, strategy, table }, async () => {
        current = "to/k@n:2 +%25";
        await user.rotate(current);
      });
    },
  );

  test("receives the current contents of a password file", async () => {
    const folder = await mkdtemp(join(tmpdir(), "dlock-"));
    onTestFinished(() => rm(folder, { recursive: true }));
    const file = join(folder, "pass word");
    for (const inUrl of [false, true]) {
      const user = await newUser(server);
      await writeFile(file, "token%1\n");
      const url = inUrl ? user.url.replace(`//${user.name}`, `//${user.name}:\${file:${file}}`) : user.url;
      await outlast({ url, table, ...(inUrl ? {} : { passwordFile: file }) }, async () => {
        await writeFile(file, "token2");
        await user.rotate("token2");
      });
    }
  });

  test("receives the current settings of the application's knex", async () => {
    const user = await newUser(server);
    let current = "token%1";
    const { hostname: host, port, pathname } = new URL(user.url);
    const connection = () => ({
      host,
      port: Number(port),
      database: pathname.slice(1),
      user: user.name,
      password: current,
    });
    const options: SqlOptions = { table };
    await outlast(sqlProvider(application(server.database.url, { connection }), options), async () => {
      current = "token2";
      await user.rotate(current);
    });
    let failures = 0;
    const token = async () => {
      // This is what `fetch` throws when the token service is briefly unavailable.
      if (failures++ < 2) throw new TypeError("fetch failed");
      return connection();
    };
    const late = await createLocks(sqlProvider(application(server.database.url, { connection: token }), options));
    closing.push(late);
    expect(await late.withLock(newKey(), () => "works")).toBe("works");
    if (server.postgres) {
      failures = 0;
      const asked = { ...connection(), password: async () => (await token()).password };
      const lateToo = await createLocks(sqlProvider(application(server.database.url, { connection: asked }), options));
      closing.push(lateToo);
      expect(await lateToo.withLock(newKey(), () => "works")).toBe("works");
    }
    const knex = application(server.database.url, { connection: connection() });
    await outlast(sqlProvider(knex, options), async () => {
      current = "token3";
      // The settings for the next connection of the knex's own pool.
      knex.client.connectionSettings = connection();
      await user.rotate(current);
    });
  });

  test.skipIf(server.postgres)("receives the current settings of a mysql2 pool", async () => {
    const user = await newUser(server);
    const pool = createPool({ uri: user.url.replace("mariadb:", "mysql:"), password: "token%1" });
    onTestFinished(() => pool.end());
    await outlast(sqlProvider(pool, { table }), async () => {
      // Where applications change it, although the types hide it.
      (pool.pool.config as unknown as { connectionConfig: { password: string } }).connectionConfig.password = "token2";
      await user.rotate("token2");
    });
  });
});
