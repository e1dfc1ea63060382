import { join } from "node:path";
import { createLocks, type Locks } from "@dlock/core";
import { lockInTransaction, sqlProvider } from "@dlock/sql";
import { staysPending } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, newTable, openServers } from "../helpers/server.js";
import { connect, directory } from "../helpers/store.js";

const places = [
  ...(await openServers("postgres", "mariadb", "mysql")).map(({ name, database }) => ({
    name,
    create: () => ({ url: database.url, run: (sql: string) => database.query(sql) }),
  })),
  {
    name: "sqlite",
    create: () => {
      const filename = join(directory(), "locks.db");
      const run = async (sql: string): Promise<void> => {
        const connection = connect(filename, "libsql");
        connection.exec(sql);
        connection.close();
      };
      return { url: `sqlite:${filename}`, run };
    },
  },
];

describe.each(places)("a holders table with the column company, on $name", ({ name, create }) => {
  /** The key "read" has a reader that was stored before, and whose process is gone. */
  async function setUp() {
    const { url, run } = create();
    const table = newTable();
    const problems: unknown[] = [];
    const open = async (): Promise<Locks> => {
      const report = (event: unknown) => void problems.push(event);
      const on = { warning: report, releaseFailed: report, lost: report };
      const locks = await createLocks({ url, table }, { connect: true, on });
      onTestFinished(() => locks.close());
      return locks;
    };
    const earlier = await open();
    await (await earlier.acquire("read", { mode: "shared" })).expireIn(3_600_000);
    await earlier.close();
    await run(`ALTER TABLE ${table}_holders RENAME COLUMN holder_group TO company`);
    return { open, run, url, table, problems };
  }

  test("lets exclusive locks wait for each other and for its readers", async () => {
    const { open, run, table, problems } = await setUp();
    const [one, other] = [await open(), await open()];
    const held = await one.acquire("key");
    const waiting = [other.acquire("key"), other.acquire("read")];
    expect(await staysPending(Promise.race(waiting), 300)).toBe(true);
    expect((await other.inspect("key")).holders).toMatchObject([{ fencingToken: held.fencingToken }]);
    await held.release();
    await run(`UPDATE ${table} SET expires = 1 WHERE claim LIKE 'shared/%'`);
    for (const lock of await Promise.all(waiting)) expect(await lock.release()).toBe(true);
    await other.close();
    expect(problems).toEqual([]);
  });

  test("refuses readers and permits with the statement that migrates it, and keeps its readers then", async () => {
    const { open, run, problems } = await setUp();
    const locks = await open();
    const refusal = { code: "LOCK_CONFIG", message: expect.stringMatching(/stop the services.*: ALTER TABLE /) };
    await expect(locks.tryAcquire("key", { limit: 2 })).rejects.toMatchObject(refusal);
    const message = await locks.acquire("key", { mode: "shared" }).then(String, String);
    await locks.withLock("key", () => {});
    await locks.close();
    expect(problems).toEqual([]);

    await run(/ALTER TABLE .*/.exec(message)![0]);
    const restarted = await open();
    await restarted.acquire("read", { mode: "shared" });
    expect((await restarted.inspect("read")).holders).toHaveLength(2);
  });

  test("passes createSchema", async () => {
    const { url, table } = await setUp();
    const provider = sqlProvider(name === "sqlite" ? { filename: url.slice("sqlite:".length) } : { url }, { table });
    onTestFinished(() => provider.close());
    await expect(provider.createSchema()).resolves.toBeUndefined();
  });

  test.skipIf(name === "sqlite")("lets a transaction wait for its readers", async () => {
    const { open, url } = await setUp();
    const locks = await open();
    const waiting = application(url).transaction((trx) =>
      lockInTransaction(trx, "read", { locks, waitTimeout: 2_500 }),
    );
    await expect(waiting).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  });

  test("refuses a downgrade, and the lock stays renewable", async () => {
    const { open } = await setUp();
    const locks = await open();
    const lock = await locks.acquire("key");
    await expect(lock.downgrade()).rejects.toMatchObject({ code: "LOCK_CONFIG" });
    await lock.extend();
    expect(await lock.release()).toBe(true);
  });
});
