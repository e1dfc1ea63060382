import { createLocks } from "@dlock/core";
import { lockInTransaction, sqlProvider, type Strategy } from "@dlock/sql";
import {
  addMysqlUser,
  type Database,
  isSelected,
  startMariadb,
  startReplicatedMariadb,
  startReplicatedMysql,
  untilReplicated,
} from "@dlock/testbed";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { startPooler } from "../helpers/pooler.js";
import { application, newKey, newTable } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const strategies: readonly Strategy[] = ["version", "for-update", "advisory"];
const families = [
  { name: "mariadb", start: startReplicatedMariadb, privilege: "READ_ONLY ADMIN", log: "SHOW MASTER STATUS" },
  { name: "mysql", start: startReplicatedMysql, privilege: "CONNECTION_ADMIN", log: "SHOW BINARY LOG STATUS" },
] as const;
const refusal = { code: "LOCK_BACKEND", message: expect.stringContaining("does not accept writes") };

async function open(url: string, strategy: Strategy, table = "dlock_leases") {
  const query = `strategy=${strategy}&table=${table}&allowPublicKeyRetrieval=true`;
  const locks = await createLocks(`${url}?${query}`, { on: { warning: () => {} } });
  onTestFinished(() => locks.close({ grace: 0, timeout: 500 }));
  return locks;
}

describe.each(families.filter(({ name }) => isSelected(name)))(
  "a replica of $name",
  async ({ start, privilege, log }) => {
    const pair = await start();
    afterAll(() => pair.stop());
    // This account may write on a read-only server, but may not ask whether the server replicates.
    const writer = new URL(await addMysqlUser(pair.primary, "NONE", "writer"));
    await pair.primary.query(`GRANT ${privilege} ON *.* TO writer@'%'`);
    const asWriter = ({ port }: Database): string => Object.assign(new URL(writer), { port }).href;
    const asRoot = ({ url }: Database): string => url;

    describe.each([
      { account: "all privileges", urlOf: asRoot },
      { account: privilege, urlOf: asWriter },
    ])("gives an account with $account", ({ urlOf }) => {
      test.each(strategies)("no lock under %s, and stays unchanged", async (strategy) => {
        const known = newKey();
        await (await open(pair.url, strategy)).withLock(known, () => {});
        await untilReplicated(pair.replica, pair.primary);
        const logged = await pair.replica.query(log);
        const locks = await open(urlOf(pair.replica), strategy);
        const withoutTables = await open(urlOf(pair.replica), strategy, newTable());

        for (const mode of strategy === "advisory" ? (["exclusive"] as const) : (["exclusive", "shared"] as const)) {
          for (const key of [known, newKey()]) {
            await expect(locks.tryAcquire(key, { mode })).rejects.toMatchObject(refusal);
          }
        }
        await expect(withoutTables.tryAcquire(known)).rejects.toMatchObject(refusal);
        expect((await locks.inspect(known)).key).toBe(known);
        expect(await pair.replica.query(log)).toEqual(logged);
      });

      test.each(["version", "for-update"] as const)("no lock in a transaction under %s", async (strategy) => {
        const key = newKey();
        // Only the transaction is on the replica, like an application's pool after a switchover.
        const locks = await open(pair.url, strategy);
        await locks.withLock(key, () => {});
        await untilReplicated(pair.replica, pair.primary);
        const knex = application(`${urlOf(pair.replica)}?allowPublicKeyRetrieval=true`);

        const transaction = knex.transaction((trx) => lockInTransaction(trx, key, { locks, waitTimeout: 0 }));
        await expect(transaction).rejects.toMatchObject(refusal);
      });
    });

    test("grants no lock while its replication is stopped, but does once it is writable", async () => {
      const table = newTable();
      const locks = await open(pair.replica.url, "version", table);
      onTestFinished(async () => {
        await pair.replica.query("SET GLOBAL read_only = 1");
        await pair.replica.query("START REPLICA");
      });
      await pair.replica.query("STOP REPLICA");
      await expect(locks.tryAcquire("k")).rejects.toMatchObject(refusal);

      await pair.replica.query("SET GLOBAL read_only = 0");
      expect(await locks.withLock("k", () => "granted")).toBe("granted");
    });
  },
);

test.runIf(isSelected("mariadb"))("a for-update lock from after a promotion ends with the next demotion", async () => {
  const database = await startMariadb();
  onTestFinished(() => database.stop());
  const provider = openProvider(database.url, { strategy: "for-update", emit() {} });
  await provider.createSchema();
  await database.query("SET GLOBAL read_only = 1");
  await expect(tryAcquire(claim(provider, "early"), 20_000)).rejects.toMatchObject(refusal);
  await database.query("SET GLOBAL read_only = 0");
  const holder = claim(provider, "key");
  expect(await tryAcquire(holder, 20_000)).toBeTypeOf("bigint");

  await database.query("SET GLOBAL read_only = 1");
  expect(await holder.renew?.(60_000)).toBe(false);
});

test.runIf(isSelected("mariadb"))("the diagnosis reports a server that has only innodb_read_only set", async () => {
  const database = await startMariadb({ "innodb-read-only": "ON" });
  onTestFinished(() => database.stop());
  const provider = sqlProvider({ url: database.url }, { emit() {} });
  onTestFinished(() => provider.close());

  expect(await provider.diagnose?.()).toContainEqual(expect.objectContaining({ check: "replica", level: "fail" }));
});

describe.each(families.filter(({ name }) => isSelected(name)))("$name behind a proxy", ({ start }) => {
  test.each(["STATEMENT", "MIXED"])("goes on replicating with the log format %s", async (format) => {
    const pair = await start({ "binlog-format": format });
    onTestFinished(() => pair.stop());
    const locks = await open(await startPooler(pair.primary), "version");
    const knex = application(`${pair.primary.url}?allowPublicKeyRetrieval=true`);

    for (const mode of ["exclusive", "shared"] as const) await locks.withLock("k", { mode }, (lock) => lock.extend());
    await Promise.all(Array.from({ length: 20 }, () => locks.withLock(newKey(), () => {})));
    await knex.transaction((trx) => lockInTransaction(trx, "k", { locks }));
    await expect(untilReplicated(pair.replica, pair.primary)).resolves.toBeUndefined();

    if (format === "STATEMENT") return;
    const onReplica = await open(await startPooler(pair.replica), "version");
    await expect(onReplica.tryAcquire("k")).rejects.toMatchObject(refusal);
  });
});
