import { Socket } from "node:net";
import { createLocks } from "@dlock/core";
import { type SqlOptions, sqlProvider } from "@dlock/sql";
import { acquireClaim, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { as } from "../helpers/fresh-database.js";
import { servedOrder } from "../helpers/order.js";
import { keyColumn, micros, newKey, newTable, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", (server) => {
  const { database, postgres } = server;
  const [column, table] = [keyColumn(server), newTable()];
  const open = (options: SqlOptions = {}) => provide(database.url, { table, ...options, strategy: "version" });
  const queueEntries = (key: string) =>
    database.query(
      `SELECT * FROM ${table}_holders WHERE ${column} = '${key}' AND holder_group = 'place' ORDER BY token`,
    );
  const isMarked = async (key: string) =>
    (await database.query(`SELECT 1 FROM ${table} WHERE ${column} = '${key}' AND day < 0`)).length > 0;
  /** The number of waiters, once the lease is marked so that newcomers must respect them. */
  const waiting = async (key: string) => ((await isMarked(key)) ? (await queueEntries(key)).length : 0);

  /** Sets up a held lease, and a queued claim that never polls again. */
  async function withSilentWaiter(key: string) {
    const [holder, silent] = [claim(open(), key), claim(open(), key)];
    await tryAcquire(holder);
    await tryAcquire(silent);
    const stop = new AbortController();
    const turn = silent.waitTurn!(stop.signal);
    await until(async () => (await waiting(key)) === 1);
    stop.abort();
    await turn;
    return { holder, silent };
  }

  test.each(postgres ? [false, true] : [false])(
    "waiters are served in order, before the last holder, and leave nothing (notify: %s)",
    async (notify) => {
      const key = newKey();
      const all = await Promise.all(Array.from({ length: 5 }, () => createLocks(open({ notify }))));
      expect(await servedOrder(all, key, () => waiting(key))).toEqual([1, 2, 3, 4, 0]);
      expect(await queueEntries(key)).toEqual([]);
    },
  );

  test.runIf(postgres)("a notified waiter unsubscribes in a fast queue, and subscribes for a long hold", async () => {
    const key = newKey();
    const [holder, waiter] = [claim(open({ notify: true }), key), claim(open({ notify: true }), key)];
    await tryAcquire(holder);
    const ends = `${micros(server)} + 19000000`;
    const ahead = Array.from({ length: 4 }, (_, at) => `('${key}', 'ahead ${at}', 'place', '', ${at + 1}, ${ends})`);
    await database.query(`INSERT INTO ${table}_holders VALUES ${ahead.join(", ")}`);
    const write = vi.spyOn(Socket.prototype, "write");
    onTestFinished(() => write.mockRestore());
    /** The subscription commands so far, without the repeats that check the connection. */
    const commands = () =>
      write.mock.calls
        .flatMap(([data]) => new RegExp(`(?:UN)?LISTEN(?= "${table}")`).exec(String(data))?.[0] ?? [])
        .filter((command, at, all) => command !== all[at - 1]);
    const winning = acquireClaim(waiter, 30_000);
    await until(async () => (await waiting(key)) === 5 && commands().length > 0);
    expect(commands()).toEqual(["LISTEN"]);

    // The four waiters ahead have each held the lock for a millisecond, and the next hold does not end.
    await database.query(`WITH served AS (DELETE FROM ${table}_holders WHERE key = '${key}' AND claim LIKE 'ahead%')
      UPDATE ${table} SET version = version + 4000 WHERE key = '${key}'`);
    await until(() => commands().length === 3, 10_000);
    expect(commands()).toEqual(["LISTEN", "UNLISTEN", "LISTEN"]);
    await holder.release();
    await winning;
  });

  test("a waiter is queued under its key, even if JSON would escape that key", async () => {
    const [key, table] = [`${newKey()} "a" \\ é 🔑`, newTable()];
    const [holder, waiter] = [claim(open({ table }), key), claim(open({ table }), key)];
    await tryAcquire(holder);
    const winning = acquireClaim(waiter);
    const beside = `SELECT 1 FROM ${table}_holders AS place JOIN ${table} AS lease ON place.${column} = lease.${column}`;
    await until(async () => (await database.query(beside).catch(() => [])).length === 1, 5_000);
    await holder.release();
    await winning;
  });

  test("a newcomer does not take a free lease that has waiters, unless it makes a single attempt or has the queue disabled", async () => {
    const key = newKey();
    const { holder } = await withSilentWaiter(key);
    await holder.release();
    expect(await tryAcquire(claim(open(), key))).toBeUndefined();
    for (const other of [claim(open(), key, 60_000, { join: false }), claim(open({ queue: false }), key)]) {
      await database.query(`UPDATE ${table} SET day = -abs(day) WHERE ${column} = '${key}'`);
      expect(await tryAcquire(other)).toBeDefined();
      await other.release();
    }
  });

  test("the first claim to overtake dead waiters deletes their entries long before they expire", async () => {
    const key = newKey();
    const { holder } = await withSilentWaiter(key);
    const ends = `${micros(server)} + 19000000`;
    const dead = Array.from({ length: 3 }, (_, at) => `('${key}', 'dead ${at}', 'place', '', ${at + 1}, ${ends})`);
    await database.query(`INSERT INTO ${table}_holders VALUES ${dead.join(", ")}`);
    await holder.release();
    const next = claim(open(), key);
    await acquireClaim(next, 8_000);
    await next.release();
    expect(await queueEntries(key)).toEqual([]);
  });

  test("a waiter that was overtaken gets its entry back with the same arrival time", async () => {
    const key = newKey();
    const { holder, silent } = await withSilentWaiter(key);
    const [before] = await queueEntries(key);
    await database.query(`DELETE FROM ${table}_holders WHERE ${column} = '${key}'`);
    const winning = acquireClaim(silent);
    await until(async () => (await queueEntries(key)).length === 1);
    expect(String((await queueEntries(key))[0]?.["token"])).toBe(String(before?.["token"]));
    await holder.release();
    await winning;
  });

  test("after the last waiter has left, a newcomer gets the lease on its first attempt", async () => {
    const key = newKey();
    const { holder, silent } = await withSilentWaiter(key);
    await Promise.all([silent.release(), holder.release()]);
    expect([await queueEntries(key), await isMarked(key)]).toEqual([[], true]);
    expect(await tryAcquire(claim(open(), key))).toBeDefined();
    expect(await isMarked(key)).toBe(false);
  });

  test("an arrival time from a clock that was ahead does not keep its waiter behind all later arrivals", async () => {
    const key = newKey();
    const { holder, silent } = await withSilentWaiter(key);
    const hour = 3_600_000_000;
    await database.query(
      `UPDATE ${table}_holders SET token = token + ${hour}, expires = expires + ${hour} WHERE ${column} = '${key}'`,
    );
    const winning = acquireClaim(silent);
    const plausibleEntries = `SELECT 1 FROM ${table}_holders WHERE ${column} = '${key}' AND token <= ${micros(server)}`;
    await until(async () => (await database.query(plausibleEntries)).length === 1);
    await holder.release();
    await winning;
  });

  test("a waiter can downgrade at once, while its queue entry is being deleted", async () => {
    const [first, second] = [open(), open()];
    for (let round = 0; round < 8; round++) {
      const key = newKey();
      const [holder, waiter] = [claim(first, key), claim(second, key)];
      await tryAcquire(holder);
      const downgraded = acquireClaim(waiter).then(() => waiter.downgrade!());
      await until(() => isMarked(key));
      await holder.release();
      expect(await downgraded).toBe(true);
      await waiter.release();
    }
  });

  test("waiters leave the lease of a transaction as it is", async () => {
    const key = newKey();
    const holder = claim(open(), key, 60_000, { owner: "host:1 in a transaction" });
    await tryAcquire(holder);
    const provider = open();
    const winning = acquireClaim(claim(provider, key));
    await until(async () => (await queueEntries(key)).length === 1);
    // A provider's polls run one at a time, so the poll for the first key has finished once another key is marked.
    const other = newKey();
    await tryAcquire(claim(open(), other));
    const stop = new AbortController();
    const waiter = claim(provider, other);
    await tryAcquire(waiter);
    void waiter.waitTurn!(stop.signal);
    await until(() => isMarked(other));
    stop.abort();
    expect(await isMarked(key)).toBe(false);
    await holder.release();
    await winning;
  });

  test("without permission on the holders table, a waiter polls and ignores the queue", async () => {
    const key = newKey();
    const { holder } = await withSilentWaiter(key);
    const role = `r_${newTable()}`;
    const account = postgres ? role : `${role}@'%'`;
    await database.query(
      postgres ? `CREATE ROLE ${role} LOGIN PASSWORD 'x'` : `CREATE USER ${account} IDENTIFIED BY 'x'`,
    );
    onTestFinished(async () => {
      if (postgres) await database.query(`DROP OWNED BY ${role}`);
      await database.query(postgres ? `DROP ROLE ${role}` : `DROP USER ${account}`);
    });
    await database.query(`GRANT SELECT, INSERT, UPDATE, DELETE ON ${table} TO ${account}`);
    const url = as(role, database.url) + (server.name === "mysql" ? "?allowPublicKeyRetrieval=true" : "");
    const limited = () => provide(url, { table });
    expect(await limited().inspect(key)).toMatchObject({ holders: [{}], waiters: [] });
    await expect(limited().inspect(key, { requireWaiters: true })).rejects.toThrow(/denied|GRANT/);
    const waiter = claim(limited(), key);
    expect(await tryAcquire(waiter)).toBeUndefined();
    await waiter.waitTurn!(new AbortController().signal);
    const winning = acquireClaim(waiter);
    await holder.release();
    await winning;
    await waiter.release();
    await database.query(`UPDATE ${table} SET day = -abs(day) WHERE ${column} = '${key}'`);
    expect(await tryAcquire(claim(limited(), key))).toBeDefined();
  });

  test("without the holders table, a waiter polls and does not create it", async () => {
    const [own, key] = [newTable(), newKey()];
    const [holder, waiter] = [claim(open({ table: own }), key), claim(open({ table: own }), key)];
    await tryAcquire(holder);
    await tryAcquire(waiter);
    await database.query(`DROP TABLE ${own}_holders`);
    await waiter.waitTurn!(new AbortController().signal);
    const winning = acquireClaim(waiter);
    await holder.release();
    await winning;
    await expect(database.query(`SELECT 1 FROM ${own}_holders`)).rejects.toThrow(/exist/);
  });
});

test("the option is refused where it would have no effect", () => {
  const url = "postgres://127.0.0.1/app";
  expect(() => sqlProvider({ url }, { strategy: "advisory", queue: false })).toThrow(/queue/);
  expect(() => sqlProvider({ filename: "locks.db" }, { queue: true })).toThrow(/queue/);
});
