import { type AcquireOptions, createLocks, type Locks } from "@dlock/core";
import { lockInTransaction, type Strategy } from "@dlock/sql";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { startPooler } from "../helpers/pooler.js";
import { application, newTable, openServers } from "../helpers/server.js";

const writes = "AFTER INSERT and AFTER UPDATE";
const triggerSets = [writes, "BEFORE INSERT", "AFTER INSERT", "BEFORE UPDATE", "AFTER DELETE"];
const strategies: readonly Strategy[] = ["version", "for-update", "advisory"];

describe.each(await openServers("mariadb", "mysql"))("with triggers on $name", ({ database }) => {
  /** Creates the tables, uses the key "old" once, and then adds triggers that write an audit table. */
  async function setUp(strategy: Strategy, events: string, url = database.url) {
    const [table, audit] = [newTable(), newTable()];
    const open = async (): Promise<Locks> => {
      const locks = await createLocks(openProvider(url, { table, strategy }), { backendTimeout: 10_000 });
      onTestFinished(() => locks.close());
      return locks;
    };
    const locks = await open();
    const first = await locks.withLock("old", (lock) => lock.fencingToken);
    if (strategy === "version") await locks.withLock("created", { mode: "shared" }, () => {});
    // The IDs of this table must never be mistaken for tokens.
    await database.query(`CREATE TABLE ${audit} (id int AUTO_INCREMENT PRIMARY KEY)`);
    for (const target of strategy === "version" ? [table, `${table}_holders`] : [table]) {
      for (const event of events.split(" and ")) {
        const action = `INSERT INTO ${audit} VALUES (NULL)`;
        await database.query(`CREATE TRIGGER ${newTable()} ${event} ON ${target} FOR EACH ROW ${action}`);
      }
    }
    const countWrites = async () => (await database.query(`SELECT id FROM ${audit}`)).length;
    return { locks, open, first, table, countWrites };
  }

  /** Takes an old key and a new one twice each, with single attempts. */
  async function expectTokens(strategy: Strategy, events: string, url?: string): Promise<void> {
    const { locks, open, first, countWrites } = await setUp(strategy, events, url);
    const other = await open();
    let last = first;
    for (const key of ["old", "new", "old", "new"]) {
      const lock = await locks.acquire(key, { waitTimeout: 0 });
      expect(lock.fencingToken).toBeGreaterThan(last);
      last = lock.fencingToken;
      expect((await other.inspect(key)).holders).toMatchObject([{ fencingToken: last }]);
      expect(await other.tryAcquire(key)).toBeUndefined();
      expect(await lock.release()).toBe(true);
      expect((await other.inspect(key)).holders).toEqual([]);
    }
    expect(await countWrites()).toBeLessThan(30);
  }

  describe.each(strategies)("and the strategy %s", (strategy) => {
    test.for(triggerSets)("a lock gets the stored token despite %s", (events) => expectTokens(strategy, events));

    test("waiters of several clients get increasing tokens", async () => {
      const { locks, open, first } = await setUp(strategy, writes);
      const tokens = [first];
      const work = async (client: Locks) => {
        for (let turn = 0; turn < 10; turn++) {
          await client.withLock("old", { waitTimeout: 20_000 }, (lock) => tokens.push(lock.fencingToken));
        }
      };
      await Promise.all([locks, await open(), await open()].map(work));
      expect(tokens).toEqual([...new Set(tokens)].toSorted((a, b) => Number(a - b)));
    });
  });

  test("a call that is aborted during the insert of a new key leaves no lock behind", async () => {
    const { locks, open, table } = await setUp("version", writes);
    // The trigger waits for this named lock, which keeps the insert in flight.
    const wait = `SET @waited = GET_LOCK('${table}', 30) + RELEASE_LOCK('${table}')`;
    await database.query(`CREATE TRIGGER ${newTable()} AFTER INSERT ON ${table} FOR EACH ROW ${wait}`);
    await application(database.url).transaction(async (trx) => {
      await trx.raw("SELECT GET_LOCK(?, 0)", [table]);
      const stop = new AbortController();
      const call = locks.acquire("new", { signal: stop.signal });
      const findWaits = () => database.query("SELECT id FROM information_schema.processlist WHERE state = 'User lock'");
      await expect.poll(findWaits).not.toEqual([]);
      stop.abort();
      await expect(call).rejects.toMatchObject({ name: "AbortError" });
      await trx.raw("SELECT RELEASE_LOCK(?)", [table]);
    });
    await locks.close();
    expect((await (await open()).inspect("new")).holders).toEqual([]);
  });

  test("a new key behind a proxy gets its token", async () => {
    await expectTokens("version", writes, await startPooler(database));
  });

  test.for<[Strategy, AcquireOptions]>([
    ["version", { mode: "shared" }],
    ["version", { limit: 9 }],
    ["for-update", { mode: "shared" }],
  ])("concurrent holders get distinct tokens with %j", async ([strategy, options]) => {
    const { locks, open, first } = await setUp(strategy, writes);
    const take = (client: Locks) => client.acquire("old", { ...options, waitTimeout: 20_000 });
    const alone = await take(locks);
    const clients = [locks, await open()];
    const others = await Promise.all([...clients, ...clients, ...clients, ...clients].map(take));
    const tokens = new Set([alone, ...others].map((lock) => lock.fencingToken));
    expect([...tokens].filter((token) => token > first)).toHaveLength(9);
  });

  test("a burst of readers with for-update does not keep replacing each other's tokens", async () => {
    const { locks, open, countWrites } = await setUp("for-update", writes);
    const clients = [locks, await open(), await open()];
    const read = (client: Locks) => client.withLock("old", { mode: "shared" }, (lock) => lock.fencingToken);
    const tokens = await Promise.all(clients.flatMap((client) => Array.from({ length: 10 }, () => read(client))));
    expect(new Set(tokens).size).toBe(30);
    expect(await countWrites()).toBeLessThan(120);
  });

  test.for<Strategy>(["version", "for-update"])("a transaction holds a new key with %s", async (strategy) => {
    const { locks } = await setUp(strategy, writes);
    await application(database.url).transaction(async (trx) => {
      await lockInTransaction(trx, "new", { locks, waitTimeout: 10_000 });
      expect(await locks.tryAcquire("new")).toBeUndefined();
    });
    expect(await locks.withLock("new", { waitTimeout: 10_000 }, () => "held")).toBe("held");
  });

  test.for(strategies)("a corrupt row is still reported with %s", async (strategy) => {
    const { locks, table } = await setUp(strategy, writes);
    await database.query(`UPDATE ${table} SET version = -1 WHERE \`key\` = 'old'`);
    await expect(locks.tryAcquire("old")).rejects.toThrow("is corrupt");
  });
});
