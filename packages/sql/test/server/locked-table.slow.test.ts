import { createLocks } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { sleep } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, keyColumn, newKey, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const servers = await openServers("postgres", "mariadb", "mysql");

describe.each(servers)("while another session has locked the whole table on $name", ({ database, postgres }) => {
  test("a free lock is not reported as held", async () => {
    const table = newTable();
    const provider = sqlProvider({ url: database.url }, { table });
    onTestFinished(() => provider.close());
    const locks = await createLocks(provider);
    onTestFinished(() => locks.close());
    const [known, unknown, dead] = [newKey(), newKey(), newKey()];
    await locks.withLock(known, async () => {});
    // Its holder has died, and its lease has expired.
    await tryAcquire(claim(provider, dead, 50));
    await sleep(100);
    await application(database.url).transaction(async (backup) => {
      await backup.raw(postgres ? `LOCK TABLE ${table} IN SHARE MODE` : `LOCK TABLES ${table} READ`);
      for (const key of [known, unknown, dead]) {
        await expect(locks.tryAcquire(key)).rejects.toMatchObject({ code: "LOCK_BACKEND", retryable: true });
      }
      if (!postgres) await backup.raw("UNLOCK TABLES");
    });
    for (const key of [known, unknown, dead]) expect(await locks.tryAcquire(key)).toBeDefined();
  });

  test("a held advisory lock is still reported as held", async () => {
    const [key, table] = [newKey(), newTable()];
    const open = () => openProvider(database.url, { table, strategy: "advisory" });
    const [holder, other] = [claim(open(), key), open()];
    await tryAcquire(holder);
    await other.connect();
    await application(database.url).transaction(async (backup) => {
      await backup.raw(postgres ? `LOCK TABLE ${table} IN SHARE MODE` : `LOCK TABLES ${table} READ`);
      // The deadline is shorter than the five seconds for which a lock's session waits by default.
      const attempt = claim(other, key).tryAcquire(performance.now() + 4_500);
      const outcome = await attempt.catch((error: unknown) => error);
      if (!postgres) await backup.raw("UNLOCK TABLES");
      expect(outcome).toBeUndefined();
    });
    await holder.release();
    expect(await tryAcquire(claim(other, key))).toBeTypeOf("bigint");
  });

  test("a blocked attempt on a free lock does not lose other locks on the same connection", async () => {
    const table = newTable();
    const provider = sqlProvider({ url: database.url }, { table, strategy: "advisory" });
    const locks = await createLocks(provider);
    onTestFinished(async () => {
      await locks.close();
      await provider.close();
    });
    await locks.withLock(newKey(), async () => {});
    const held = await locks.acquire(newKey(), { ttl: 2_000 });
    await application(database.url).transaction(async (backup) => {
      await backup.raw(postgres ? `LOCK TABLE ${table} IN SHARE MODE` : `LOCK TABLES ${table} READ`);
      const others = [newKey(), newKey()].map((key) => locks.tryAcquire(key, { ttl: 2_000 }).catch(() => {}));
      await sleep(3_500);
      held.throwIfLost();
      if (!postgres) await backup.raw("UNLOCK TABLES");
      await Promise.all(others);
    });
    expect(await held.release()).toBe(true);
  });
});

describe.each(servers)("while another session has locked one row on $name", (server) => {
  test("a semaphore whose last holders have died does not cause a limit conflict", async () => {
    const { database } = server;
    const [key, table] = [newKey(), newTable()];
    const provider = sqlProvider({ url: database.url }, { table });
    onTestFinished(() => provider.close());
    await tryAcquire(claim(provider, key, 50, { limit: 3 }));
    await sleep(100);
    await application(database.url).transaction(async (busy) => {
      await busy.raw(`SELECT * FROM ${table} WHERE ${keyColumn(server)} = '${key}' FOR UPDATE`);
      expect(await tryAcquire(claim(provider, key))).toBeUndefined();
    });
    expect(await tryAcquire(claim(provider, key))).toBeTypeOf("bigint");
  });
});
