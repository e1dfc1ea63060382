import { galeraConfig, isSelected, startMariadb } from "@dlock/testbed";
import { deadlineIn, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { ServerDatabase } from "../../src/client/database/server-database.js";
import { sqlProvider } from "../../src/index.js";
import { startPooler } from "../helpers/pooler.js";
import { application, newKey, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const minute = 60_000;
const deployments = (await openServers("mariadb", "mysql")).flatMap(({ name, database }) => [
  { name, database, isPooled: false },
  { name: `${name} behind a pooler`, database, isPooled: true },
]);
const galera = isSelected("mariadb") ? await galeraConfig() : undefined;
if (galera !== undefined) {
  const database = await startMariadb(galera);
  afterAll(() => database.stop());
  await until(async () => (await database.query("SHOW STATUS LIKE 'wsrep_ready'"))[0]?.["Value"] === "ON");
  deployments.push({ name: "a Galera node", database, isPooled: false });
}

describe.each(deployments)("a batch of attempts on $name", ({ name, database, isPooled }) => {
  /** The provider comes from the source, so that a spy sees its statements. */
  async function setUp() {
    const url = isPooled ? await startPooler(database) : database.url;
    const provider = sqlProvider({ url }, { strategy: "version" });
    onTestFinished(() => provider.close());
    await provider.connect();
    const query = vi.spyOn(ServerDatabase.prototype, "query");
    onTestFinished(() => query.mockRestore());
    const key = newKey();
    const keys = [key, ...Array.from({ length: 9 }, () => `${newKey()} "\\'🔒`)];
    const newClaims = () => keys.map((each, at) => claim(provider, each, (at + 1) * minute, { owner: `é"🔒 ${at}` }));
    /** The first attempt of a burst is sent alone, so another key goes ahead. */
    const attempt = async (claims = newClaims()) => {
      query.mockClear();
      const deadline = deadlineIn(minute);
      const tokens = await Promise.all([claim(provider, newKey()), ...claims].map((each) => each.tryAcquire(deadline)));
      return tokens.slice(1);
    };
    const useOnce = async () => {
      const claims = newClaims();
      const tokens = await attempt(claims);
      await Promise.all(claims.map((each) => each.release()));
      return tokens;
    };
    const triedAlone = () => keys.filter((each) => query.mock.calls.some(([, bindings]) => bindings["key"] === each));
    const holders = () => Promise.all(keys.map(async (each) => (await provider.inspect(each)).holders[0]));
    /** Returns a function that delivers the last batch again. */
    const copyBatch = () => {
      const index = query.mock.calls.findIndex(([, bindings]) => "leases" in bindings);
      const [sql, bindings, limits] = query.mock.calls[index]!;
      const target = query.mock.contexts[index] as ServerDatabase;
      return (changes = {}) => target.query(sql, { ...bindings, ...changes }, limits);
    };
    return { provider, query, key, keys, newClaims, attempt, useOnce, triedAlone, holders, copyBatch };
  }

  test.each(["new", "known"])("gives each %s key its own token, owner and ttl", async (kind) => {
    const { keys, attempt, useOnce, triedAlone, holders } = await setUp();
    const earlier = kind === "known" ? await useOnce() : [];
    const tokens = await attempt();
    expect(triedAlone()).toEqual(kind === "new" && name === "mysql behind a pooler" ? keys : []);
    for (const [at, holder] of (await holders()).entries()) {
      expect(holder).toMatchObject({ fencingToken: tokens[at], owner: `é"🔒 ${at}` });
      expect(Math.ceil(Number(holder?.expiresIn) / minute)).toBe(at + 1);
      expect(tokens[at]).toBeGreaterThan(earlier[at] ?? 0n);
    }
  });

  test("is left out in a stream of new keys only where it cannot take them, until a key is reused", async () => {
    const { provider, query, attempt, useOnce, triedAlone } = await setUp();
    await useOnce();
    for (let round = 0; round < 2; round++) await attempt([1, 2, 3].map(() => claim(provider, newKey())));
    expect(query.mock.calls.some(([, bindings]) => "leases" in bindings)).toBe(name !== "mysql behind a pooler");
    await useOnce();
    await attempt();
    expect(triedAlone()).toEqual([]);
  });

  test.each([
    ["is held", "claim = 'other', expires = version + 600000000"],
    ["has waiters", "day = -day"],
  ])("leaves out only a key that %s", async (_, change) => {
    const { key, attempt, useOnce, triedAlone } = await setUp();
    await useOnce();
    await database.query(`UPDATE dlock_leases SET ${change} WHERE \`key\` = ?`, [key]);
    await attempt();
    expect(triedAlone()).toEqual([key]);
  });

  test.each(["new", "known"])("grants a %s key once if two claims want it", async (kind) => {
    const { keys, newClaims, attempt, useOnce } = await setUp();
    if (kind === "known") await useOnce();
    const tokens = await attempt([...newClaims(), ...newClaims()]);
    expect(tokens.filter((token) => token !== undefined)).toHaveLength(keys.length);
  });

  test.each([
    ["a locked row", "SELECT 1 FROM dlock_leases WHERE `key` = ? FOR UPDATE"],
    ["an uncommitted insert", "INSERT INTO dlock_leases VALUES (CONCAT(?, ' new'), '', '', 1, 0, 1)"],
  ])("does not wait for %s", async (_, sql) => {
    const { provider, query, key, newClaims, useOnce } = await setUp();
    await useOnce();
    const trx = await application(database.url).transaction();
    onTestFinished(async () => {
      await trx.rollback();
    });
    await trx.raw(sql, [key]);
    query.mockClear();
    const deadline = deadlineIn(minute);
    const claims = [claim(provider, newKey()), claim(provider, `${key} new`), ...newClaims()];
    const attempts = claims.map((each) => each.tryAcquire(deadline));
    void Promise.allSettled(attempts);
    expect(await Promise.all(attempts.slice(3))).not.toContain(undefined);
    const batch = query.mock.settledResults[query.mock.calls.findIndex(([, bindings]) => "leases" in bindings)];
    // Only MariaDB reports a lock wait timeout without having waited.
    if (name.startsWith("mysql")) expect(batch).not.toMatchObject({ value: { cause: { errno: 1205 } } });
  });

  test("does not raise the limit on requests in flight, because all its keys may have to be tried alone", async () => {
    const { provider, key } = await setUp();
    expect(provider.maxInFlightFor?.(key)).toBe(64);
  });

  test("takes no repeated attempts, whose old leases it could mistake for new ones", async () => {
    const { keys, newClaims, attempt, triedAlone } = await setUp();
    const claims = newClaims();
    const tokens = await attempt(claims);
    expect(await attempt(claims)).toEqual(tokens);
    expect(triedAlone()).toEqual(keys);
  });

  test("that arrives again spares the next holder, and the tokens and extended leases of its claims", async () => {
    const { provider, key, newClaims, attempt, holders, copyBatch } = await setUp();
    const claims = newClaims();
    const tokens = await attempt(claims);
    const deliver = copyBatch();
    await Promise.all(claims.map((each) => each.renew(60 * minute)));
    await claims[0]?.release();
    tokens[0] = await tryAcquire(claim(provider, key, 60 * minute));
    await deliver();
    for (const [at, holder] of (await holders()).entries()) {
      expect(holder?.fencingToken).toBe(tokens[at]);
      expect(holder?.expiresIn).toBeGreaterThan(50 * minute);
    }
  });

  test("that arrives after its deadline takes neither a known nor a new key", async () => {
    const { key, useOnce, holders, copyBatch } = await setUp();
    await useOnce();
    await database.query("DELETE FROM dlock_leases WHERE `key` = ?", [key]);
    await copyBatch()({ deadline: 1_000 * (Date.now() - minute) });
    expect(new Set(await holders())).toEqual(new Set([undefined]));
  });

  test.each([1041, 1047, 1205])(
    "has an unknown outcome if the read fails with %i, and the releases free its keys",
    async (errno) => {
      const original: ServerDatabase["query"] = Reflect.get(ServerDatabase.prototype, "query");
      const { query, keys, newClaims, attempt, useOnce, holders } = await setUp();
      await useOnce();
      query.mockImplementation(function (this: ServerDatabase, sql, bindings, limits) {
        const signal = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO =";
        const isFallback = "precedence" in bindings && keys.includes(String(bindings["key"]));
        if (isFallback) return original.call(this, `${signal} 1041`, {}, limits);
        return original.call(this, "leases" in bindings ? `${sql};\n${signal} ${errno}` : sql, bindings, limits);
      });
      const claims = newClaims();
      await expect(attempt(claims)).rejects.toMatchObject({ retryable: true, noEffect: false });
      await Promise.all(claims.map((each) => each.release()));
      expect(new Set(await holders())).toEqual(new Set([undefined]));
    },
  );
});
