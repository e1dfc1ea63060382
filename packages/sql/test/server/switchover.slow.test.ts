import { createLocks, LockLostError } from "@dlock/core";
import type { Strategy } from "@dlock/sql";
import { addMysqlUser, type Database, isSelected, Proxy, startMariadb, startMysql } from "@dlock/testbed";
import { sleep, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { newKey } from "../helpers/server.js";

const families = { mariadb: startMariadb, mysql: startMysql };
const pairs = await Promise.all(
  (["mariadb", "mysql"] as const)
    .filter((name) => isSelected(name))
    .map(async (name) => {
      const servers = await Promise.all([families[name](), families[name]()]);
      afterAll(() => Promise.all(servers.map((server) => server.stop())));
      return { name, servers };
    }),
);

// PostgreSQL ends the sessions of a server that becomes a standby.
describe.each(pairs)("a planned change of the primary on $name, which leaves sessions alone", ({ servers }) => {
  /** Returns the primary's address, and a function that switches over to the other server. */
  async function primary(strategy: Strategy, test: string) {
    const [before, after] = servers;
    const user = `${test}_${strategy.replace("-", "_")}`;
    // Not a user who may write to a standby.
    const url = new URL(await addMysqlUser(before, "NONE", user));
    const createdAs = `CREATE USER ${user}@'%' IDENTIFIED BY '${url.password}'`;
    for (const sql of [createdAs, `GRANT ALL ON dlock.* TO ${user}@'%'`]) await after.query(sql);
    // A replica has the tables of its primary.
    await using there = await createLocks(`${after.url}?strategy=${strategy}`);
    await there.withLock(newKey(), async () => {});
    await there.close();
    const proxy = await Proxy.start(before.port);
    onTestFinished(() => proxy.close());
    url.port = String(proxy.port);
    const setReadOnly = (database: Database, on: 0 | 1) => database.query(`SET GLOBAL read_only = ${on}`);
    onTestFinished(async () => void (await setReadOnly(before, 0)));
    const change = async () => {
      await setReadOnly(before, 1);
      proxy.moveTo(after.port);
    };
    return { url: url.href, change };
  }
  const locksAt = async (url: string, strategy: Strategy, options = {}) => {
    // MySQL has not cached the password of a new user, and these servers have no TLS.
    const locks = await createLocks(`${url}?strategy=${strategy}&allowPublicKeyRetrieval=true`, options);
    onTestFinished(() => locks.close({ grace: 0 }));
    return locks;
  };

  test.each(["version", "for-update", "advisory"] as const)(
    "%s: the next lock is acquired on the new primary",
    async (strategy) => {
      const { url, change } = await primary(strategy, "next");
      const locks = await locksAt(url, strategy, { ttl: 3_000 });
      await locks.withLock(newKey(), async () => {});
      await change();
      await (await locks.acquire(newKey())).release();
    },
  );

  test.each(["for-update", "advisory"] as const)(
    "%s: a client that connected to the new primary before it accepted writes keeps its lock",
    async (strategy) => {
      const [database] = servers;
      await database.query("SET GLOBAL read_only = 1");
      onTestFinished(async () => void (await database.query("SET GLOBAL read_only = 0")));
      const lock = await (await locksAt(database.url, strategy, { ttl: 2_000 })).acquire(newKey());
      await database.query("SET GLOBAL read_only = 0");
      await sleep(3_000);
      lock.throwIfLost();
      // Then another server becomes the primary.
      await database.query("SET GLOBAL read_only = 1");
      await until(() => lock.signal.aborted, 3_000);
    },
  );

  test.each(["for-update", "advisory"] as const)(
    "%s: a connection that is reused for another ttl still notices the change",
    async (strategy) => {
      // This user may write to a standby.
      const [database] = servers;
      await using locks = await createLocks(`${database.url}?strategy=${strategy}&connections=1`);
      await locks.withLock(newKey(), { ttl: 30_000 }, async () => {});
      await database.query("SET GLOBAL read_only = 1");
      onTestFinished(async () => void (await database.query("SET GLOBAL read_only = 0")));
      const lock = await locks.acquire(newKey(), { ttl: 3_000 });
      await until(() => lock.signal.aborted, 3_000);
    },
  );

  test.each(["for-update", "advisory"] as const)("%s: a holder learns that its lock is lost", async (strategy) => {
    const { url, change } = await primary(strategy, "held");
    const locks = await locksAt(url, strategy, { ttl: 3_000 });
    const lock = await locks.acquire(newKey());
    await change();
    await until(() => lock.signal.aborted, 3_000);
    expect(() => lock.throwIfLost()).toThrow(LockLostError);
  });
});
