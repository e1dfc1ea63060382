import { createLocks, type Locks } from "@dlock/core";
import { lockedTransaction, lockInTransaction, type Strategy } from "@dlock/sql";
import { sleep, until } from "@dlock/testbed/kit";
import type { Knex } from "knex";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, keyColumn, newTable, openServers } from "../helpers/server.js";
import { skipMinute } from "../helpers/store.js";

interface Client {
  readonly locks: Locks;
  readonly knex: Knex;
  readonly table: string;
}

const once = { waitTimeout: 0 };
/** Each way makes a single attempt, and rejects if the lock looks taken. */
const ways = {
  exclusive: ({ locks }, key) => locks.withLock(key, once, () => {}),
  shared: ({ locks }, key) => locks.withLock(key, { ...once, mode: "shared" }, () => {}),
  semaphore: ({ locks }, key) => locks.withLock(key, { ...once, limit: 2 }, () => {}),
  "an expiring lock": async ({ locks }, key) => (await locks.acquire(key, once)).expireIn(600_000),
  "an expiring permit": async ({ locks }, key) => (await locks.acquire(key, { ...once, limit: 2 })).expireIn(600_000),
  lockedTransaction: ({ locks, knex }, key) => lockedTransaction(locks, knex, key, once, () => {}),
  lockInTransaction: ({ locks, knex }, key) =>
    knex.transaction((trx) => lockInTransaction(trx, key, { ...once, locks })),
} satisfies Record<string, (client: Client, key: string) => Promise<unknown>>;
type Way = keyof typeof ways;

const threeDaysUs = 3 * 86_400_000_000;
const keysPerDay = 300;

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", (server) => {
  const { database, postgres } = server;
  const allWays = Object.keys(ways) as Way[];
  const withoutLeases = allWays.filter((way) => !/semaphore|expiring/.test(way));
  const variants: readonly { strategy: Strategy; supported: readonly Way[]; suffixes: readonly string[] }[] = [
    { strategy: "version", supported: allWays, suffixes: ["", "_holders"] },
    { strategy: "for-update", supported: withoutLeases, suffixes: ["", "_rows", "_readers"] },
    postgres
      ? { strategy: "advisory", supported: withoutLeases, suffixes: ["", "_readers"] }
      : { strategy: "advisory", supported: ["exclusive", "lockedTransaction"], suffixes: [""] },
  ];

  describe.each(variants)("$strategy", ({ strategy, supported, suffixes }) => {
    async function openClient(): Promise<Client> {
      const table = newTable();
      const provider = openProvider(database.url, { table, strategy });
      await provider.createSchema();
      const locks = await createLocks(provider, { ttl: 600_000, connect: true });
      onTestFinished(() => locks.close());
      return { locks, knex: application(database.url), table };
    }

    async function hasNoKeys(table: string, prefix: string): Promise<boolean> {
      const selects = suffixes.map(
        (suffix) => `SELECT 1 FROM ${table}${suffix} WHERE ${keyColumn(server)} LIKE '${prefix}%'`,
      );
      return (await database.query(selects.join(" UNION "))).length === 0;
    }

    // `lockedTransaction` leaves the same rows as `exclusive`.
    const distinct = supported.filter((way) => way !== "lockedTransaction");
    test.each(distinct)("no table keeps the keys of earlier days: %s", { timeout: 120_000 }, async (way) => {
      const client = await openClient();
      const { table } = client;
      const useKeys = (day: string, count: number) =>
        Promise.all(
          [0, 1, 2, 3].map(async (worker) => {
            for (let index = worker; index < count; index += 4) await ways[way](client, `${day}:${index}`);
          }),
        );
      await useKeys("monday", keysPerDay);
      const earlierExpiry = `expires = greatest(0, expires - ${threeDaysUs})`;
      await client.knex.transaction(async (trx) => {
        if (strategy === "version") await trx.raw(`UPDATE ${table}_holders SET ${earlierExpiry}`);
        await trx.raw(
          `UPDATE ${table} SET day = day - 3, version = version - ${threeDaysUs}, ${earlierExpiry} WHERE ${keyColumn(server)} <> ''`,
        );
      });
      // The last sweep of Monday has to end before its rest is skipped.
      await until(async () =>
        (await database.sessions()).every(
          ({ state, statement }) => /idle|sleep/i.test(state) || !statement.includes(table),
        ),
      );
      skipMinute();
      // Even a quieter day has to delete all the keys of the busy one.
      await useKeys("thursday", 130);
      await until(() => hasNoKeys(table, "monday"), 20_000);
    });

    test("tables that have grown shrink as soon as a client connects", async () => {
      const { table } = await openClient();
      const otherColumns: Readonly<Record<string, string>> = {
        "": ", '', 'gone', 1, 0, 1",
        _holders: ", 'claim', 'shared/1', 'gone', 1, 1",
        _rows: "",
        _readers: `, 'claim', 'gone', 1${postgres ? ", 0" : ""}`,
      };
      for (const suffix of suffixes) {
        const rows = Array.from({ length: 700 }, (_, index) => `('old${suffix}${index}'${otherColumns[suffix]})`);
        await database.query(`INSERT INTO ${table}${suffix} VALUES ${rows.join(", ")}`);
      }
      await openProvider(database.url, { table, strategy }).connect();
      await until(() => hasNoKeys(table, "old"), 20_000);
    });

    /** Returns the table that has the row. */
    async function insertOldRow(table: string): Promise<string> {
      const [name, row] =
        strategy === "for-update" ? [`${table}_rows`, "'old'"] : [table, "'old', '', 'gone', 1, 0, 1"];
      await database.query(`INSERT INTO ${name} VALUES (${row})`);
      return name;
    }

    test.each(supported)("the sweep of another process does not make a free lock look taken: %s", async (way) => {
      const client = await openClient();
      await ways[way](client, "opens the connections");
      const name = await insertOldRow(client.table);
      const sweep = await client.knex.transaction();
      await sweep(name).where({ key: "old" }).delete();
      const [attempt] = await Promise.allSettled([ways[way](client, "old"), sleep(200).then(() => sweep.commit())]);
      expect(attempt).toMatchObject({ status: "fulfilled" });
    });

    test.runIf(strategy !== "advisory")("a transaction that holds an old row still excludes every caller", async () => {
      const client = await openClient();
      await insertOldRow(client.table);
      await client.knex.transaction(async (trx) => {
        await lockInTransaction(trx, "old", { locks: client.locks });
        for (const way of withoutLeases) {
          await expect(ways[way](client, "old")).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
        }
      });
    });
  });
});
