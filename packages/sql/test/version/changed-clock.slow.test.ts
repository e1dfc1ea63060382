import { createLocks } from "@dlock/core";
import { lockInTransaction, sqlProvider, type Strategy } from "@dlock/sql";
import { isSelected, type MysqlConfig } from "@dlock/testbed";
import { sleep, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { now as clock } from "../../src/families/mysql/statements/clock.js";
import {
  acrossChange,
  type Change,
  changes,
  obstacles,
  setBefore,
  startInBerlin,
  timeOf,
} from "../helpers/changed-clock.js";
import { startPooler } from "../helpers/pooler.js";
import { application, micros, newKey, newTable, provide } from "../helpers/server.js";
import type { ServerName } from "../helpers/shared-database.js";
import { claim, tryAcquire } from "../helpers/store.js";

const ttl = 60_000;
/** The servers that are selected. */
const start = (names: readonly ServerName[], config: MysqlConfig = {}) =>
  Promise.all(
    names
      .filter((name) => isSelected(name))
      .map(async (name) => {
        const database = await startInBerlin(name, config);
        afterAll(() => database.stop());
        return { name, database };
      }),
  );
const servers = await start(["mariadb", "mysql"]);
const frozen = await start(["mariadb", "mysql"], { "sysdate-is-now": "ON" });
const postgres = await start(["postgres"]);
const everyChange = Object.keys(changes) as Change[];
const ways = everyChange.flatMap((change) =>
  (["directly", "behind a pooler"] as const).flatMap((way) =>
    (Object.keys(obstacles) as (keyof typeof obstacles)[]).map((obstacle) => ({ change, way, obstacle })),
  ),
);

describe.each(servers)("$name in a zone with summer time", ({ database }) => {
  // Skipped in a container or without libfaketime, which only root can install on Debian.
  const moving = test.skipIf(database.server.clock === undefined);
  const endOf = async (table: string, key: string, column = "`key`") => {
    const [row] = await database.query(`SELECT expires FROM ${table} WHERE ${column} = ?`, [key]);
    return Number(row?.["expires"]) / 1_000;
  };

  moving.each(ways)("$change while statements wait for $obstacle, $way", async ({ change, obstacle, way }) => {
    const { enter, leave } = obstacles[obstacle];
    const table = newTable();
    const url = way === "directly" ? database.url : await startPooler(database);
    await setBefore(database, change, 5_000);
    const [one, other] = [provide(url, { table, connections: 8 }), provide(url, { table, connections: 8 })];
    const [free, gone, held, read, counted] = [newKey(), newKey(), newKey(), newKey(), newKey()];
    // Created before, as are the connections and the rows.
    await Promise.all([one.createSchema(), other.connect()]);
    const [holder, reader, before] = [
      claim(one, held, ttl),
      claim(one, read, ttl, { mode: "shared" }),
      claim(one, gone),
    ];
    const permits = [1, 2].map(() => claim(one, counted, ttl, { limit: 2 }));
    const last = (await tryAcquire(before)) ?? 0n;
    await before.release();
    await Promise.all(
      [holder, reader, ...permits].map(async (each) => expect(await tryAcquire(each)).toBeTypeOf("bigint")),
    );

    const [fresh, again, thief] = [claim(other, free, ttl), claim(other, gone, ttl), claim(other, held, ttl)];
    const [second, writer, third] = [
      claim(other, read, ttl, { mode: "shared" }),
      claim(other, read, ttl),
      claim(other, counted, ttl, { limit: 2 }),
    ];
    const answers: Promise<unknown>[] = [];
    const resumedAt = await acrossChange(database, change, [enter(table), leave], () => {
      answers.push(...[fresh, again, thief, second, writer, third].map((each) => tryAcquire(each)));
      answers.push(...[holder, reader, ...permits].map((each) => each.renew(ttl)));
    });
    const [token, next, stolen, joined, written, admitted, ...renewed] = await Promise.all(answers);
    const now = await timeOf(database);

    expect(renewed).toEqual([true, true, true, true]);
    expect([stolen, written, admitted]).toEqual([undefined, undefined, undefined]);
    expect(joined).toBeTypeOf("bigint");
    expect(Number(token) / 1_000).toBeGreaterThan(resumedAt - 1);
    expect(Number(token) / 1_000).toBeLessThanOrEqual(now);
    expect(next).toBeGreaterThan(last);
    // The clock was read when the statement resumed.
    for (const key of [free, gone, held, read, counted]) {
      expect(await endOf(table, key)).toBeGreaterThan(resumedAt - 1 + ttl);
      expect(await endOf(table, key)).toBeLessThanOrEqual(now + ttl + 1);
    }
    // Every holder keeps its lock and still excludes other claims.
    const holders = [fresh, again, holder, reader, second, ...permits];
    for (const each of holders) expect(await each.renew(ttl)).toBe(true);
    for (const key of [free, gone, held, read]) expect(await tryAcquire(claim(other, key))).toBeUndefined();
    expect(await tryAcquire(claim(other, counted, ttl, { limit: 2 }))).toBeUndefined();
    await again.release();
    expect(await tryAcquire(claim(one, gone, ttl))).toBeGreaterThan(next as bigint);
  });

  moving.each(everyChange)("%s while a renewal waits for a row that a transaction has locked", async (change) => {
    const [key, table] = [newKey(), newTable()];
    await setBefore(database, change, 5_000);
    const provider = provide(database.url, { table });
    const holder = claim(provider, key, ttl);
    const token = await tryAcquire(holder);
    let renewing = Promise.resolve(false);
    const lock = `SELECT * FROM ${table} WHERE \`key\` = '${key}' FOR UPDATE`;
    const trx = await application(database.url).transaction();
    await trx.raw(lock);
    const resumedAt = await acrossChange(database, change, ["SELECT 1", "SELECT 1"], () => {
      renewing = holder.renew(ttl);
    });
    await trx.commit();
    expect(await renewing).toBe(true);
    expect(await endOf(table, key)).toBeGreaterThan(resumedAt + ttl - 1);
    expect(await endOf(table, key)).toBeLessThanOrEqual((await timeOf(database)) + ttl);
    expect(await tryAcquire(claim(provider, key))).toBeUndefined();
    expect(await tryAcquire(holder)).toBe(token);
  });

  moving.each(everyChange)("%s while short holds are renewed and waited for", async (change) => {
    const [kept, dead, table] = [newKey(), newKey(), newTable()];
    await setBefore(database, change, 2_000);
    const provider = provide(database.url, { table });
    const locks = await createLocks(provider, { ttl: 900 });
    onTestFinished(() => locks.close());
    const keeping = await locks.acquire(kept);
    const abandoned = (await tryAcquire(claim(provider, dead, 3_000))) ?? 0n;
    const since = performance.now();
    const taken = await locks.acquire(dead, { waitTimeout: 10_000 });
    expect(performance.now() - since).toBeGreaterThan(2_500);
    expect(taken.fencingToken).toBeGreaterThan(abandoned);
    expect(await tryAcquire(claim(provider, kept))).toBeUndefined();
    await sleep(1_000);
    expect([keeping.signal.aborted, taken.signal.aborted]).toEqual([false, false]);
  });

  moving.each(
    everyChange.flatMap((change) => (["for-update", "advisory"] as const).map((strategy) => ({ change, strategy }))),
  )(
    "$change while a token is issued for $strategy",
    async ({ change, strategy }: { readonly change: Change; readonly strategy: Strategy }) => {
      const [key, table] = [newKey(), newTable()];
      await setBefore(database, change, 5_000);
      const provider = sqlProvider({ url: database.url }, { table, strategy });
      onTestFinished(() => provider.close());
      await provider.createSchema();
      const [one, two] = [claim(provider, key, 5_000), claim(provider, key, 5_000)];
      const held = claim(provider, newKey(), 5_000);
      await tryAcquire(held);
      let asked: Promise<bigint | undefined> = Promise.resolve(undefined);
      const resumedAt = await acrossChange(database, change, [`LOCK TABLES ${table} READ`, "UNLOCK TABLES"], () => {
        asked = tryAcquire(one);
      });
      const token = (await asked) ?? 0n;
      expect(Number(token) / 1_000).toBeGreaterThan(resumedAt - 1);
      expect(Number(token) / 1_000).toBeLessThanOrEqual(await timeOf(database));
      expect(await tryAcquire(two)).toBeUndefined();
      await one.release();
      expect(await tryAcquire(two)).toBeGreaterThan(token);
    },
  );

  moving.each(everyChange)(
    "%s in a session that kept its zone: the clock is the start of the statement",
    async (change) => {
      const knex = application(database.url, { pool: { min: 1, max: 1 } });
      await knex.raw("SELECT 1");
      await setBefore(database, change, 250);
      const [[row]] = (await knex.raw(
        `SELECT SLEEP(0.5) AS slept, CAST(${clock} AS CHAR) AS clock, CAST(${micros({ postgres: false })} AS CHAR) AS start, CAST(SYSDATE(6) AS CHAR) AS local`,
      )) as readonly [readonly Readonly<Record<string, string>>[]];
      expect(row?.["clock"]).toBe(row?.["start"]);
      expect(row?.["local"]).toContain(change === "summer time ends" ? " 02:00:00" : " 03:00:00");
    },
  );

  moving("a free lock is granted at once after the clock was set far ahead", async () => {
    const provider = provide(database.url, { table: newTable() });
    await tryAcquire(claim(provider, newKey()));
    database.server.clock?.move(60 * 60 * 1_000);
    expect(await tryAcquire(claim(provider, newKey()), 500)).toBeTypeOf("bigint");
  });

  test("behind a pooler, a delayed statement also reads the clock when it resumes", async () => {
    const [key, table] = [newKey(), newTable()];
    const provider = provide(await startPooler(database), { table, connections: 1 });
    const [before, next] = [claim(provider, key), claim(provider, key, ttl)];
    await tryAcquire(before);
    await before.release();
    const again = claim(provider, key);
    await tryAcquire(again);
    await again.release();
    const { enter, leave } = obstacles["a table that is locked"];
    let answer: Promise<unknown> | undefined;
    const resumedAt = await acrossChange(database, undefined, [enter(table), leave], () => {
      answer = tryAcquire(next);
    });
    await answer;
    expect(await endOf(table, key)).toBeGreaterThan(resumedAt - 1 + ttl);
  });

  test("the server's time zone changes while locks are held", async () => {
    const [key, table] = [newKey(), newTable()];
    const provider = provide(database.url, { table });
    const holder = claim(provider, key, ttl);
    const token = await tryAcquire(holder);
    onTestFinished(async () => void (await database.query("SET GLOBAL time_zone = 'SYSTEM'")));
    for (const zone of ["+13:00", "-12:00", "SYSTEM"]) {
      await database.query(`SET GLOBAL time_zone = '${zone}'`);
      for (const url of [database.url, await startPooler(database)]) {
        const newcomer = provide(url, { table });
        expect(await tryAcquire(claim(newcomer, key))).toBeUndefined();
        const other = claim(newcomer, newKey(), ttl);
        expect(Number(await tryAcquire(other)) / 1_000 - (await timeOf(database))).toBeLessThanOrEqual(0);
        expect(await other.renew(ttl)).toBe(true);
      }
      expect(await holder.renew(ttl)).toBe(true);
    }
    expect(await tryAcquire(holder)).toBe(token);
  });

  test("the application's knex has frozen its session clock a month ahead and in another zone", async () => {
    const [key, table] = [newKey(), newTable()];
    const provider = provide(database.url, { table });
    const holder = claim(provider, key, ttl);
    const token = (await tryAcquire(holder)) ?? 0n;
    // Make the row a day old, so that the sweep considers it.
    await database.query(`UPDATE ${table} SET day = day - 5`);
    const externalProvider = sqlProvider(stopped(database.url), { table });
    onTestFinished(() => externalProvider.close());
    // The sweep runs in the background, and this row shows when it has finished.
    await database.query(`INSERT INTO ${table} VALUES ('old', '', '', 1, 0, 1)`);
    await externalProvider.connect();
    await expect.poll(() => database.query(`SELECT 1 FROM ${table} WHERE day = 1`)).toEqual([]);
    expect(await tryAcquire(claim(externalProvider, key))).toBeUndefined();
    expect(await holder.renew(ttl)).toBe(true);
    const other = claim(externalProvider, newKey(), ttl);
    expect(Number(await tryAcquire(other)) / 1_000 - (await timeOf(database))).toBeLessThanOrEqual(0);
    expect(await tryAcquire(holder)).toBe(token);
  });

  test.each(["version", "for-update"] as const)(
    "an application transaction with its own time zone and clock, under %s",
    async (strategy) => {
      const [key, table] = [newKey(), newTable()];
      const provider = sqlProvider({ url: database.url }, { table, strategy });
      onTestFinished(() => provider.close());
      const before = claim(provider, key, 5_000);
      const token = (await tryAcquire(before)) ?? 0n;
      const knex = application(database.url);
      for (const time of ["1", "UNIX_TIMESTAMP('2037-07-01')"]) {
        const trx = await knex.transaction();
        await trx.raw(`SET time_zone = '+13:00'`);
        await trx.raw(`SET timestamp = ${time}`);
        if (time === "1") {
          await expect(lockInTransaction(trx, key, { locks: provider, waitTimeout: 100 })).rejects.toThrow(/.../);
          await before.release();
        }
        await lockInTransaction(trx, key, { locks: provider });
        const rival = claim(provider, key, 5_000);
        expect(await tryAcquire(rival)).toBeUndefined();
        await trx.commit();
        expect(await tryAcquire(rival)).toBeGreaterThan(token);
        await rival.release();
      }
    },
  );
});

describe.each(frozen)("$name whose clock stands still during a statement", ({ database }) => {
  test.skipIf(database.server.clock === undefined).each(everyChange)("%s while statements wait", async (change) => {
    const [held, free, table] = [newKey(), newKey(), newTable()];
    await setBefore(database, change, 5_000);
    const provider = provide(database.url, { table, connections: 8 });
    const [holder, fresh] = [claim(provider, held, ttl), claim(provider, free, ttl)];
    const token = await tryAcquire(holder);
    let answers: Promise<unknown>[] = [];
    const resumedAt = await acrossChange(database, change, [`LOCK TABLES ${table} READ`, "UNLOCK TABLES"], () => {
      answers = [holder.renew(ttl), tryAcquire(claim(provider, held)), tryAcquire(fresh)];
    });
    expect(await Promise.all(answers)).toEqual([true, undefined, expect.any(BigInt)]);
    // Counted from the start of the statement, hence from after it was sent.
    const ends = await database.query(`SELECT expires FROM ${table} WHERE \`key\` IN (?, ?)`, [held, free]);
    for (const { expires } of ends) {
      expect(Number(expires) / 1_000).toBeGreaterThan(resumedAt - 700 + ttl);
      expect(Number(expires) / 1_000).toBeLessThanOrEqual((await timeOf(database)) + ttl);
    }
    expect(await tryAcquire(holder)).toBe(token);
  });

  test("the application's knex has frozen the clock permanently", async () => {
    const [key, table] = [newKey(), newTable()];
    const holder = claim(provide(database.url, { table }), key, ttl);
    await tryAcquire(holder);
    const externalProvider = sqlProvider(stopped(database.url), { table });
    onTestFinished(() => externalProvider.close());
    expect(await tryAcquire(claim(externalProvider, key))).toBeUndefined();
    expect(await holder.renew(ttl)).toBe(true);
  });
});

// These statements do not depend on a time zone, whatever the roles and the database have set.
describe.each(postgres)("$name in a zone with summer time", ({ database }) => {
  test.skipIf(database.server.clock === undefined).each(everyChange)("%s while statements wait", async (change) => {
    const [held, table] = [newKey(), newTable()];
    await setBefore(database, change, 5_000);
    const provider = provide(database.url, { table });
    const holder = claim(provider, held, ttl);
    const token = await tryAcquire(holder);
    await setBefore(database, change, 250);
    const trx = await application(database.url).transaction();
    await trx(table).where({ key: held }).forUpdate();
    const renewing = holder.renew(ttl);
    await sleep(500);
    await trx.commit();
    expect(await renewing).toBe(true);
    const [row] = await database.query(`SELECT expires FROM ${table} WHERE key = $1`, [held]);
    const left = Number(row?.["expires"]) / 1_000 - (await timeOf(database));
    expect(left).toBeGreaterThan(ttl - 1_000);
    expect(left).toBeLessThanOrEqual(ttl);
    expect(await tryAcquire(claim(provider, held))).toBeUndefined();
    expect(await tryAcquire(holder)).toBe(token);
  });
});

// A waiting writer renews its row every second. The row expires on its own, unless the clock goes back after the writer
// dies.
describe.each([...servers, ...postgres])("$name whose clock was an hour ahead", ({ database }) => {
  const hour = 3_600_000;
  const moving = test.skipIf(database.server.clock === undefined);
  const rows = async (table: string) =>
    (await database.query(`SELECT holder_group FROM ${table}_holders`)).map(
      (row) => String(row["holder_group"]).split("/")[0],
    );

  /**
   * Sets up a writer that died while the clock was ahead, waiting behind a reader that has held the lock since then.
   */
  const crashWithClockAhead = async (table: string, key: string) => {
    database.server.clock?.move(hour);
    const [doomed, living] = [provide(database.url, { table }), provide(database.url, { table })];
    const reader = claim(living, key, ttl, { mode: "shared" });
    expect(await tryAcquire(reader)).toBeTypeOf("bigint");
    const writer = claim(doomed, key, ttl);
    expect(await tryAcquire(writer)).toBeUndefined();
    const over = new AbortController();
    const waiting = writer.waitTurn?.(over.signal).catch(() => {});
    await until(async () => (await rows(table)).includes("writer"));
    // Like a process that was killed, it sends nothing more.
    await doomed.close();
    over.abort();
    await waiting;
    return reader;
  };

  moving("a writer that waited then and died keeps no reader out, and is gone once one has looked", async () => {
    const [key, table] = [newKey(), newTable()];
    const reader = await crashWithClockAhead(table, key);
    await reader.release();
    database.server.clock?.move(-hour);
    expect(await rows(table)).toEqual(["writer"]);
    const newcomer = claim(provide(database.url, { table }), key, ttl, { mode: "shared", join: false });
    expect(await tryAcquire(newcomer)).toBeTypeOf("bigint");
    expect(await rows(table)).toEqual(["shared"]);
    await newcomer.release();
    expect(await rows(table)).toEqual([]);
  });

  moving("the sweep deletes a dead writer's row after permits of other keys were released", async () => {
    const [key, table] = [newKey(), newTable()];
    const reader = await crashWithClockAhead(table, key);
    await reader.release();
    database.server.clock?.move(-hour);
    const provider = provide(database.url, { table });
    for (let index = 0; index < 32; index++) {
      const other = claim(provider, newKey(), ttl, { limit: 2 });
      expect(await tryAcquire(other)).toBeTypeOf("bigint");
      await other.release();
    }
    await expect.poll(() => rows(table)).toEqual([]);
  });

  moving("a writer that still waits goes before readers that come, and a hold stays a hold", async () => {
    const [key, table] = [newKey(), newTable()];
    const reader = await crashWithClockAhead(table, key);
    database.server.clock?.move(-hour);
    const [one, other] = [provide(database.url, { table }), provide(database.url, { table })];
    expect((await one.inspect(key)).holders).toHaveLength(1);
    expect(await tryAcquire(claim(one, key))).toBeUndefined();
    const writer = claim(one, key, ttl);
    expect(await tryAcquire(writer)).toBeUndefined();
    const over = new AbortController();
    const waiting = writer.waitTurn?.(over.signal);
    await until(async () => (await rows(table)).filter((group) => group === "writer").length === 2);
    const late = claim(other, key, ttl, { mode: "shared", join: false });
    expect(await tryAcquire(late)).toBeUndefined();
    expect(await rows(table)).toHaveLength(2);
    await reader.release();
    await waiting;
    expect(await tryAcquire(writer)).toBeTypeOf("bigint");
    over.abort();
    await writer.release();
    expect(await tryAcquire(late)).toBeTypeOf("bigint");
  });
});

/** A knex whose application has stopped the clock of its connections, a month ahead and in another zone. */
function stopped(url: string) {
  const afterCreate = (
    raw: { query(sql: string, done: (error: unknown) => void): void },
    done: (error: unknown) => void,
  ) => raw.query(`SET time_zone = '-12:00', timestamp = UNIX_TIMESTAMP() + ${30 * 86_400}`, done);
  return application(url, { pool: { min: 0, max: 2, afterCreate } });
}
