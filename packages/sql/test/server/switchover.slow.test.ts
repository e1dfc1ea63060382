import { createLocks, LockLostError, type Locks } from "@dlock/core";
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
  async function primary(strategy: Strategy, test: string, scope = "dlock.*") {
    const [before, after] = servers;
    const user = `${test}_${strategy.replace("-", "_")}`;
    const url = new URL(await addMysqlUser(before, "NONE", user));
    const createdAs = `CREATE USER ${user}@'%' IDENTIFIED BY '${url.password}'`;
    await after.query(createdAs);
    for (const server of servers) await server.query(`GRANT ALL ON ${scope} TO ${user}@'%'`);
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

  async function expectOnNewPrimary(locks: Locks, strategy: Strategy, options = {}) {
    const key = newKey();
    await using lock = await locks.tryAcquire(key, options);
    await using there = await createLocks(`${servers[1].url}?strategy=${strategy}`);
    expect(lock).toBeDefined();
    expect(await there.tryAcquire(key)).toBeUndefined();
  }

  describe.each([
    { account: "ordinary", scope: "dlock.*" },
    { account: "administrator", scope: "*.*" },
  ])("with an $account account", ({ account, scope }) => {
    test.each(["version", "for-update", "advisory"] as const)(
      "%s: the next try is made on the new primary",
      async (strategy) => {
        const { url, change } = await primary(strategy, account, scope);
        const locks = await locksAt(url, strategy);
        // Leave several idle connections on the former primary.
        for (let round = 0; round < 2; round++) {
          await Promise.all([1, 2, 3, 4].map((ttl) => locks.withLock(newKey(), { ttl: ttl * 30_000 }, () => {})));
        }
        await change();
        await expectOnNewPrimary(locks, strategy);
      },
    );
  });

  test.each(["for-update", "advisory"] as const)(
    "%s: a client that connected to the new primary before it accepted writes keeps its lock",
    async (strategy) => {
      const [database] = servers;
      await database.query("SET GLOBAL read_only = 1");
      onTestFinished(async () => void (await database.query("SET GLOBAL read_only = 0")));
      const locks = await locksAt(database.url, strategy, { ttl: 2_000 });
      await expect(locks.acquire(newKey(), { waitTimeout: 1_000 })).rejects.toThrow("does not accept writes");
      await database.query("SET GLOBAL read_only = 0");
      const lock = await locks.acquire(newKey());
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
      const { url, change } = await primary(strategy, "reused", "*.*");
      await using locks = await createLocks(`${url}?strategy=${strategy}&connections=1&allowPublicKeyRetrieval=true`);
      await locks.withLock(newKey(), { ttl: 30_000 }, async () => {});
      await change();
      await expectOnNewPrimary(locks, strategy, { ttl: 3_000 });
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
