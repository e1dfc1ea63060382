import { createLocks, type LockLostError, type ProviderNotice } from "@dlock/core";
import { lockInTransaction, type Strategy } from "@dlock/sql";
import {
  addMysqlUser,
  addPostgresUser,
  type Database,
  isSelected,
  Proxy,
  startMariadb,
  startMysql,
  startPostgres,
} from "@dlock/testbed";
import { deadlineIn, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { application, newKey, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const strategies: readonly Strategy[] = ["version", "for-update", "advisory"];

/**
 * A way for an administrator to stop writes and allow them again. If the setting only affects new sessions, existing
 * sessions are terminated.
 */
interface Freeze {
  readonly name: string;
  readonly stop: readonly string[];
  readonly allow: readonly string[];
  readonly endsSessions: boolean;
}

const onPostgres: readonly Freeze[] = [
  {
    name: "ALTER DATABASE",
    stop: ["ALTER DATABASE postgres SET default_transaction_read_only = true"],
    allow: ["ALTER DATABASE postgres RESET default_transaction_read_only"],
    endsSessions: true,
  },
  {
    name: "ALTER ROLE ALL",
    stop: ["ALTER ROLE ALL SET default_transaction_read_only = on"],
    allow: ["ALTER ROLE ALL RESET default_transaction_read_only"],
    endsSessions: true,
  },
  {
    name: "the server's configuration",
    stop: ["ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()"],
    allow: ["ALTER SYSTEM RESET default_transaction_read_only", "SELECT pg_reload_conf()"],
    endsSessions: false,
  },
];
const onMysql = (mode: string): readonly Freeze[] => [
  { name: "read_only", stop: ["SET GLOBAL read_only = 1"], allow: ["SET GLOBAL read_only = 0"], endsSessions: false },
  { name: mode, stop: [`SET GLOBAL ${mode} = 1`], allow: [`SET GLOBAL ${mode} = 0`], endsSessions: true },
];
const families = [
  { name: "postgres", start: startPostgres, addUser: addPostgresUser, freezes: onPostgres },
  {
    name: "mariadb",
    start: startMariadb,
    addUser: (database: Database) => addMysqlUser(database, "NONE"),
    freezes: onMysql("tx_read_only"),
  },
  {
    name: "mysql",
    start: startMysql,
    addUser: async (database: Database) => `${await addMysqlUser(database, "NONE")}?allowPublicKeyRetrieval=true`,
    freezes: onMysql("transaction_read_only"),
  },
] as const;
const servers = await Promise.all(
  families
    .filter(({ name }) => isSelected(name))
    .map(async ({ start, addUser, ...rest }) => {
      const database = await start();
      afterAll(() => database.stop());
      return { ...rest, database, url: await addUser(database) };
    }),
);

async function open(url: string, strategy: Strategy, notices: ProviderNotice[] = []) {
  const where = `${url}${url.includes("?") ? "&" : "?"}strategy=${strategy}`;
  const on = { warning: (notice: ProviderNotice) => void notices.push(notice) };
  const locks = await createLocks(where, { ttl: 2_000, backendTimeout: 2_000, connect: true, on });
  onTestFinished(() => locks.close({ grace: 0 }));
  return locks;
}

describe.each(servers)("on $name", ({ database, freezes, url }) => {
  const run = async (statements: readonly string[]) => {
    for (const sql of statements) await database.query(sql);
  };
  const endSessions = async () => {
    for (const { id } of await database.sessions()) await database.terminate(id).catch(() => {});
  };

  describe.each(freezes)("read-only mode set by $name is respected", ({ stop, allow, endsSessions }) => {
    test.each(strategies)("under %s", async (strategy) => {
      const notices: ProviderNotice[] = [];
      const locks = await open(url, strategy, notices);
      const held = await locks.acquire(newKey());
      expect(notices).toEqual([]);
      onTestFinished(() => run(allow));
      await run(stop);
      if (endsSessions) await endSessions();
      await until(() => held.signal.aborted, 5_000);
      const { cause } = held.signal.reason as LockLostError;
      if (strategy === "version") {
        expect(cause).toMatchObject({ message: expect.stringMatching(/does not accept writes/) });
      }
      const refusal = await locks.acquire(newKey(), { waitTimeout: 10_000 }).catch((error: unknown) => error);
      expect(refusal).toMatchObject({ code: "LOCK_BACKEND", message: expect.stringMatching(/does not accept writes/) });
      expect(notices.map(({ code }) => code)).toContain("READ_ONLY");
      // A client that only connects gets the error too.
      const reported: ProviderNotice[] = [];
      await open(url, strategy, reported);
      expect(reported.map(({ code }) => code)).toEqual(["READ_ONLY"]);
      expect(reported[0]?.message).toContain("a proxy that splits reads from writes");
      await run(allow);
      if (endsSessions) await endSessions();
      await (await locks.acquire(newKey())).release();
    });
  });
});

describe.each(servers.filter(({ name }) => name === "postgres"))(
  "a role that is read-only by default",
  ({ database, url }) => {
    test.each(strategies)("can lock under %s, unless the database was set read-only", async (strategy) => {
      onTestFinished(async () => void (await database.query("ALTER ROLE app RESET default_transaction_read_only")));
      await database.query("ALTER ROLE app SET default_transaction_read_only = on");
      for (const where of [url, `${url}?options=-c%20default_transaction_read_only%3Don`]) {
        await (await (await open(where, strategy)).acquire(newKey())).release();
      }
      onTestFinished(
        async () => void (await database.query("ALTER DATABASE postgres RESET default_transaction_read_only")),
      );
      await database.query("ALTER DATABASE postgres SET default_transaction_read_only = on");
      const locks = await open(url, strategy);
      await expect(locks.acquire(newKey())).rejects.toThrow(/does not accept writes/);
    });
  },
);

describe.each(servers.filter(({ name }) => name === "postgres"))("a read-only former primary", ({ database }) => {
  test.each(strategies)("does not fail a single try under %s after the address has moved", async (strategy) => {
    const next = await startPostgres();
    onTestFinished(() => next.stop());
    await next.query(`ALTER ROLE postgres PASSWORD '${new URL(database.url).password}'`);
    const address = await Proxy.start(database.port);
    onTestFinished(() => address.close());
    const locks = await open(Object.assign(new URL(database.url), { port: address.port }).href, strategy);
    await locks.withLock(newKey(), () => {});
    const setReadOnly = async (value: "on" | "off") => {
      await database.query(`ALTER SYSTEM SET default_transaction_read_only = ${value}`);
      await database.query("SELECT pg_reload_conf()");
      const read = () => database.query("SELECT current_setting('default_transaction_read_only') AS value");
      await until(async () => (await read())[0]?.["value"] === value);
    };
    onTestFinished(() => setReadOnly("off"));
    await setReadOnly("on");
    address.moveTo(next.port);

    expect(await locks.tryWithLock(newKey(), () => "granted")).toMatchObject({ result: "granted" });
  });
});

describe.each(servers.filter(({ name }) => name !== "postgres"))("with read_only on $name", ({ database, url }) => {
  test.each(["version", "for-update"] as const)("a transaction gets no lock under %s", async (strategy) => {
    const [knex, key] = [application(url), newKey()];
    const locks = await open(url, strategy);
    const lock = () => knex.transaction((trx) => lockInTransaction(trx, key, { locks, waitTimeout: 0 }));
    await locks.withLock(key, () => {});
    await lock();
    onTestFinished(async () => void (await database.query("SET GLOBAL read_only = 0")));
    await database.query("SET GLOBAL read_only = 1");

    await expect(lock()).rejects.toThrow(/read.only/);
  });

  test.each(strategies)("an administrator who connects gets a warning, and no lock under %s", async (strategy) => {
    onTestFinished(async () => void (await database.query("SET GLOBAL read_only = 0")));
    await database.query("SET GLOBAL read_only = 1");
    const notices: ProviderNotice[] = [];
    const locks = await open(database.url, strategy, notices);

    await expect(locks.tryAcquire(newKey())).rejects.toThrow("does not accept writes");
    await until(() => notices.some(({ code }) => code === "READ_ONLY"));
  });

  test("an administrator's holder cannot pass its lock on", async () => {
    const [provider, key] = [provide(database.url), newKey()];
    const holder = claim(provider, key);
    await tryAcquire(holder);
    onTestFinished(async () => void (await database.query("SET GLOBAL read_only = 0")));
    await database.query("SET GLOBAL read_only = 1");

    await expect(claim(provider, key).takeOver?.(holder, deadlineIn(10_000))).rejects.toThrow("does not accept writes");
  });

  test.each(strategies)("an administrator who was connected before gets no lock under %s", async (strategy) => {
    const locks = await open(database.url, strategy);
    await locks.withLock(newKey(), () => {});
    onTestFinished(async () => void (await database.query("SET GLOBAL read_only = 0")));
    await database.query("SET GLOBAL read_only = 1");

    await expect(locks.tryAcquire(newKey())).rejects.toThrow("does not accept writes");
  });
});
