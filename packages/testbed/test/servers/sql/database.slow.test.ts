import { isSelected, startMariadb, startMysql, startPostgres } from "@dlock/testbed";
import type { StartedDatabase } from "@dlock/testbed";
import { afterEach, describe, expect, it } from "vitest";

const flavours = [
  {
    name: "postgres",
    start: startPostgres,
    sleepStatement: "select pg_sleep(20)",
    odd: { shared_buffers: "much" },
    folder: "show data_directory",
  },
  {
    name: "mariadb",
    start: startMariadb,
    sleepStatement: "select sleep(20)",
    odd: { "innodb-page-size": "5" },
    folder: "select @@tmpdir",
  },
  {
    name: "mysql",
    start: startMysql,
    sleepStatement: "select sleep(20)",
    odd: { "innodb-page-size": "5" },
    folder: "select @@tmpdir",
  },
] as const;

describe.each(flavours)("a $name server", ({ name, start, sleepStatement, odd, folder }) => {
  describe.runIf(isSelected(name))("that was started", () => {
    const started: StartedDatabase[] = [];
    async function database(config?: Readonly<Record<string, string>>): Promise<StartedDatabase> {
      const one = await start(config);
      started.push(one);
      return one;
    }

    afterEach(async () => {
      await Promise.all(started.splice(0).map((one) => one.stop()));
    });

    it("has a port, a folder and a password of its own", async () => {
      const [one, other] = await Promise.all([database(), database()]);
      await one.query("create table t (n int)");
      await expect(other.query("select * from t")).rejects.toThrow(/does(n't| not) exist/);
      expect(one.host).toBe("127.0.0.1");
      expect(new URL(one.url).password).not.toBe(new URL(other.url).password);
      const folders = await Promise.all([one, other].map((server) => server.query(folder)));
      expect(folders[0]).not.toEqual(folders[1]);
    });

    it("accepts options, and fails to start with invalid ones, showing the end of its log", async () => {
      await expect(start(odd)).rejects.toThrow(new RegExp(`${name} ended; the end of its log:[^]*(much|page.size)`));
    });

    it("lists client sessions, and terminates one on request", async () => {
      const one = await database();
      expect(await one.sessions()).toEqual([]);
      const client = await open(one.url);
      const sleeping = client.run(sleepStatement).catch((error: unknown) => error);
      await expect.poll(() => one.sessions()).toMatchObject([{ statement: sleepStatement, waits: false }]);
      const [session] = await one.sessions();
      await one.terminate(session?.id ?? 0);
      expect(await sleeping).toBeInstanceOf(Error);
      await expect.poll(() => one.sessions()).toEqual([]);
    });

    it("reports the sessions that wait for a lock", async () => {
      const one = await database();
      await one.query("create table t (n int primary key)");
      await one.query("insert into t values (1)");
      const [holder, waiter] = await Promise.all([open(one.url), open(one.url)]);
      await holder.run("begin");
      await holder.run("select n from t where n = 1 for update");
      const update = waiter.run("update t set n = 2 where n = 1");
      await expect.poll(async () => (await one.sessions()).filter(({ waits }) => waits)).toHaveLength(1);
      await holder.run("commit");
      await update;
      await expect.poll(async () => (await one.sessions()).filter(({ waits }) => waits)).toEqual([]);
      await Promise.all([holder.end(), waiter.end()]);
    });
  });
});

/** Opens a connection as an application does. */
async function open(url: string): Promise<{ run(sql: string): Promise<unknown>; end(): Promise<void> }> {
  if (url.startsWith("postgres")) {
    const { Client } = await import("pg");
    const client = new Client(url);
    client.on("error", () => {});
    await client.connect();
    return { run: (sql) => client.query(sql), end: () => client.end() };
  }
  const { createConnection } = await import("mysql2/promise");
  const connection = await createConnection(url.replace(/^mariadb/, "mysql"));
  connection.on("error", () => {});
  return { run: (sql) => connection.query(sql), end: () => connection.end() };
}
