// By their sources, Vitess and TiDB answer LAST_INSERT_ID() with the previous statement's value. Neither runs here: a
// proxy in front of a real server imitates that one rule.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { createLocks, type Locks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { lockInTransaction } from "@dlock/sql";
import { isSelected, startMariadb } from "@dlock/testbed";
import { describe, expect, onTestFinished, test } from "vitest";
import { startPooler } from "../helpers/pooler.js";
import { application, newTable, openServers } from "../helpers/server.js";

const probe = /LAST_INSERT_ID\((\d+)\) AS written/;

async function open(url: string): Promise<Locks> {
  const locks = await createLocks(url, { backendTimeout: 10_000 });
  onTestFinished(() => locks.close());
  return locks;
}

/** Each step runs on a new provider, whose sessions have no insert ID yet, or after a grant, which leaves one. */
async function expectOneHolder(url: string): Promise<void> {
  const first = await (await open(url)).withLock("known", (lock) => lock.fencingToken);
  const holder = await (await open(url)).acquire("known", { waitTimeout: 0 });
  expect(holder.fencingToken).toBeGreaterThan(first);
  const rival = await open(url);
  expect(await rival.tryAcquire("known")).toBeUndefined();
  await rival.acquire("other");
  expect(await rival.tryAcquire("known")).toBeUndefined();
  expect((await rival.inspect("known")).holders).toMatchObject([{ fencingToken: holder.fencingToken }]);
  expect(await holder.release()).toBe(true);
  expect((await rival.tryAcquire("known"))?.fencingToken).toBeGreaterThan(holder.fencingToken);
}

describe.each(await openServers("mariadb", "mysql"))("a stale insert ID in front of $name", ({ database }) => {
  async function setUp(): Promise<{ url: string; table: string }> {
    const table = newTable();
    return { url: `${await startPooler(database, { hasStaleInsertId: true })}?table=${table}`, table };
  }

  test("a known key has one holder, and no mark stays in its row", async () => {
    const { url, table } = await setUp();
    await expectOneHolder(url);
    expect(await database.query(`SELECT day FROM ${table} WHERE day < 0`)).toEqual([]);
  });

  test("four new processes that contend for a known key never overlap", async () => {
    const { url } = await setUp();
    await (await open(url)).withLock("known", () => {});
    const folder = mkdtempSync(join(tmpdir(), "dlock-overlap-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    // `mkdirSync` throws if another holder is inside.
    const program = `const { mkdirSync, rmdirSync } = require("node:fs");
      const [, url, inside] = process.argv;
      require("@dlock/core").createLocks(url).then(async (locks) => {
        for (let turn = 0; turn < 10; turn++) {
          await locks.withLock("known", async (lock) => {
            mkdirSync(inside);
            console.log(String(lock.fencingToken));
            await new Promise((resolve) => setTimeout(resolve, 20));
            rmdirSync(inside);
          });
        }
        await locks.close();
      });`;
    const args = ["-e", program, url, join(folder, "inside")];
    const run = () => promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname });
    const outputs = await Promise.all([run(), run(), run(), run()]);
    expect(new Set(outputs.flatMap(({ stdout }) => stdout.trim().split("\n"))).size).toBe(40);
  });

  test("a batch takes the free keys, and leaves the held ones to their holder", async () => {
    const { url } = await setUp();
    const keys = Array.from({ length: 60 }, (_, index) => `key ${index}`);
    const [holder, rival] = [await open(url), await open(url)];
    const locks = await Promise.all(keys.map((key) => holder.acquire(key)));
    await Promise.all(locks.slice(30).map((lock) => lock.release()));
    await rival.withLock("connected", () => {});
    const taken = await Promise.all(keys.map((key) => rival.tryAcquire(key)));
    expect(taken.map(Boolean)).toEqual(keys.map((_, index) => index >= 30));
    const held = [...locks.slice(0, 30), ...taken.slice(30)];
    expect(await Promise.all(held.map(async (lock) => lock?.release()))).toEqual(keys.map(() => true));
  });

  test("readers, permits, jobs and transactions exclude their rivals", async () => {
    const { url } = await setUp();
    for (const key of ["read", "permits", "row"]) await (await open(url)).withLock(key, () => {});
    const tryAnew = async (key: string, options = {}) => Boolean(await (await open(url)).tryAcquire(key, options));
    const shared = { mode: "shared" };
    expect([await tryAnew("read", shared), await tryAnew("read", shared), await tryAnew("read")]).toEqual([
      true,
      true,
      false,
    ]);
    const permit = () => tryAnew("permits", { limit: 2 });
    expect([await permit(), await permit(), await permit()]).toEqual([true, true, false]);

    let runs = 0;
    const job = async () => once(await open(url), "job", { ttl: 60_000, atLeast: 60_000 }, () => (runs += 1));
    await (await open(url)).withLock("job", () => {});
    await job();
    await job();
    expect(runs).toBe(1);

    const locks = await open(url);
    await application(url.replace(/\?.*/, "")).transaction(async (trx) => {
      await lockInTransaction(trx, "row", { locks });
      expect(await tryAnew("row")).toBe(false);
    });
  });

  test("a probe that loses its reply is repeated with another number", async () => {
    const link = await database.link();
    onTestFinished(() => link.close());
    const numbers: string[] = [];
    const repeats = (sql: string): boolean => {
      numbers.push(...(probe.exec(sql)?.slice(1) ?? []));
      return false;
    };
    const { hostname: host, port } = new URL(link.url);
    const proxy = await startPooler({ url: link.url, host, port: Number(port) }, { hasStaleInsertId: true, repeats });
    const url = `${proxy}?table=${newTable()}`;
    await (await open(url)).withLock("known", () => {});
    const cut = link.cutAnswer(probe);
    const locks = await open(url);
    await Promise.all([cut, locks.acquire("known")]);
    await locks.withLock("other", () => {});
    expect(new Set(numbers).size).toBe(3);
    expect(numbers).toHaveLength(3);
    expect(await (await open(url)).tryAcquire("known")).toBeUndefined();
  });

  test("behind a proxy without that rule, a known key still takes one request", async () => {
    let requests = 0;
    const repeats = (): boolean => {
      requests += 1;
      return false;
    };
    const locks = await open(`${await startPooler(database, { repeats })}?table=${newTable()}`);
    await locks.withLock("known", () => {});
    const before = requests;
    await locks.acquire("known");
    expect(requests - before).toBe(1);
  });
});

test.runIf(isSelected("mariadb"))("a key has one holder on MariaDB with SIMULTANEOUS_ASSIGNMENT", async () => {
  const database = await startMariadb({ sql_mode: "SIMULTANEOUS_ASSIGNMENT" });
  onTestFinished(() => database.stop());
  for (const hasStaleInsertId of [false, true]) {
    await expectOneHolder(`${await startPooler(database, { hasStaleInsertId })}?table=${newTable()}`);
  }
});
