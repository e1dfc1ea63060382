import { setTimeout as sleep } from "node:timers/promises";
import type { SessionClaim } from "@dlock/core/adapter";
import type { SqlOptions } from "@dlock/sql";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { countRoundTrips } from "../helpers/round-trips.js";
import { application, newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb"))("an advisory hand-off on $name", ({ database, postgres }) => {
  const { url } = database;
  const key = "8701";
  const waits = () =>
    database.query(
      postgres
        ? "SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"
        : "SELECT 1 FROM information_schema.processlist WHERE state = 'User lock'",
    );

  async function contend(options: SqlOptions = {}, ttl = 60_000) {
    const table = newTable();
    const open = () => openProvider(url, { ...options, strategy: "advisory", table });
    const provider = open();
    const holder = claim(provider, key);
    const token = (await tryAcquire(holder)) ?? 2n ** 63n;
    const waiter = claim(open(), key, ttl, { join: true, owner: "waiter" }) as SessionClaim;
    const turn = waiter.waitTurn?.(AbortSignal.timeout(30_000));
    await expect.poll(waits, { timeout: 10_000 }).toHaveLength(1);
    const handOff = () => Promise.all([holder.release(), turn]);
    const expectHeldOnce = async () => {
      expect(await tryAcquire(waiter)).toBeGreaterThan(token);
      expect(await tryAcquire(claim(provider, key))).toBeUndefined();
      await waiter.release();
      expect(await tryAcquire(claim(provider, key))).toBeTypeOf("bigint");
    };
    return { table, provider, waiter, handOff, expectHeldOnce };
  }

  test.each<SqlOptions>(postgres ? [{}, { keys: "numeric" }] : [{}])(
    "delivers the token with the grant (%j)",
    async (options) => {
      const { provider, waiter, handOff, expectHeldOnce } = await contend(options);
      await handOff();
      expect(await countRoundTrips(url, () => tryAcquire(waiter))).toBe(0);
      expect((await provider.inspect(key)).holders).toMatchObject([
        { owner: "waiter", fencingToken: await tryAcquire(waiter) },
      ]);
      await expectHeldOnce();
    },
  );

  test("confirms the session again after a wait that used up much of the ttl", async () => {
    const { waiter, handOff } = await contend({}, 3_000);
    await sleep(1_100);
    const releasedAt = performance.now();
    await handOff();
    await tryAcquire(waiter);
    expect(waiter.certainUntil()).toBeGreaterThan(releasedAt + 2_000);
  });

  test.skipIf(postgres)("gives no token to a waiter whose wait in the server times out", { retry: 0 }, async () => {
    const { provider, handOff, expectHeldOnce } = await contend();
    await sleep(5_500);
    expect((await provider.inspect(key)).holders).toMatchObject([{ owner: "test" }]);
    await handOff();
    await expectHeldOnce();
  });

  test("holds the lock exactly once if the table was dropped during the wait", async () => {
    const { table, handOff, expectHeldOnce } = await contend();
    await database.query(`DROP TABLE ${table}`);
    await handOff();
    await expectHeldOnce();
  });

  test("holds the lock exactly once if the table is locked at the grant", async () => {
    const { table, handOff, expectHeldOnce } = await contend();
    const trx = await application(url).transaction();
    onTestFinished(async () => void (trx.isCompleted() || (await trx.rollback())));
    await trx.raw(`LOCK TABLE ${table}${postgres ? "" : " WRITE"}`);
    await handOff();
    if (!postgres) await trx.raw("UNLOCK TABLES");
    await trx.rollback();
    await expectHeldOnce();
  });
});
