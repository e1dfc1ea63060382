import type { LockProvider } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { describe, expect, test } from "vitest";
import { application, keyColumn, newKey, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const servers = await openServers("postgres", "mariadb", "mysql");

describe.each(servers)("batched lease acquisitions on $name", (server) => {
  const { database } = server;
  const takeAll = (provider: LockProvider, keys: readonly string[]) =>
    keys.map(async (key) => {
      const one = claim(provider, key);
      const token = await tryAcquire(one);
      await one.release();
      return token;
    });

  test("get a higher token each time, and only a held lease is refused", async () => {
    const keys = Array.from({ length: 20 }, newKey);
    const provider = provide(database.url);
    const first = await Promise.all(takeAll(provider, keys));
    const holder = claim(provide(database.url), keys[7] ?? "");
    await tryAcquire(holder);
    const second = await Promise.all(takeAll(provider, keys));
    for (const [at, token] of first.entries()) {
      if (at === 7) expect(second[at]).toBeUndefined();
      else expect(second[at]).toBeGreaterThan(token ?? 2n ** 63n);
    }
    await holder.release();
    expect(await Promise.all(takeAll(provider, keys))).not.toContain(undefined);
  });

  test("do not wait for a lease whose row another session has locked", async () => {
    const keys = Array.from({ length: 10 }, newKey);
    const provider = provide(database.url);
    await Promise.all(takeAll(provider, keys));
    const trx = await application(database.url).transaction();
    await trx.raw(`SELECT * FROM dlock_leases WHERE ${keyColumn(server)} = ? FOR UPDATE`, [keys[0] ?? ""]);
    const [late, ...others] = takeAll(provider, keys);
    expect(await Promise.all(others)).not.toContain(undefined);
    await trx.rollback();
    // The result depends on how long the test kept the row locked, so it is not checked.
    await late?.catch(() => {});
  });
});

describe.each(servers)("batched lease renewals on $name", (server) => {
  const { database } = server;
  const hold = async (count: number) => {
    const provider = provide(database.url);
    const keys = Array.from({ length: count }, newKey);
    const claims = keys.map((key) => claim(provider, key, 20_000) as LeaseClaim);
    for (const one of claims) await tryAcquire(one);
    return { provider, keys, claims };
  };
  const left = async (key: string): Promise<number> => {
    const status = await provide(database.url).inspect?.(key);
    return status?.holders[0]?.expiresIn ?? 0;
  };

  test("extend the leases, and report each claim's own result", async () => {
    const { provider, keys, claims } = await hold(20);
    const [gone = "", kept = ""] = keys;
    await provider.forceRelease?.(gone);
    const renewed = await Promise.all(claims.map((one) => one.renew(60_000)));
    expect(renewed).toEqual(keys.map((key) => key !== gone));
    expect(await left(kept)).toBeGreaterThan(50_000);
  });

  test("do not wait for a lease whose row another session has locked", async () => {
    const { keys, claims } = await hold(10);
    const [locked = "", ...others] = keys;
    const trx = await application(database.url).transaction();
    await trx.raw(`SELECT * FROM dlock_leases WHERE ${keyColumn(server)} = ? FOR UPDATE`, [locked]);
    const [late, ...rest] = claims.map((one) => one.renew(60_000));
    expect(await Promise.all(rest)).toEqual(others.map(() => true));
    await trx.rollback();
    // The result depends on how long the test kept the row locked, so it is not checked.
    await late?.catch(() => {});
  });
});
