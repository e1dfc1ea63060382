import { createLocks, type ForceReleaseResult } from "@dlock/core";
import { until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, keyColumn, newTable, openServers } from "../helpers/server.js";

const servers = await openServers("postgres", "mariadb", "mysql");

describe.each(servers)("with for-update on $name", (server) => {
  const { database } = server;
  const openLocks = (table: string) =>
    createLocks(openProvider(database.url, { strategy: "for-update", table }), { ttl: 3_000 });

  test.each([
    ["older", "newer"],
    ["newer", "older"],
  ] as const)("while a writer waits, inspect lists both readers, and the %s can be forced", async (forced, other) => {
    const table = newTable();
    await using locks = await openLocks(table);
    await using operator = await openLocks(table);
    const readers = {
      older: await locks.acquire("k", { mode: "shared", owner: "older" }),
      newer: await locks.acquire("k", { mode: "shared", owner: "newer" }),
    };
    const writing = locks.acquire("k");
    // MySQL shows only running statements, and does not refresh `waits` while it is polled.
    const isWaitingWriter = ({ statement, waits }: { statement: string; waits: boolean }) =>
      statement.includes(`${table}_rows`) && (server.postgres ? waits : statement.endsWith("FOR UPDATE"));
    await until(async () => (await database.sessions()).some(isWaitingWriter));
    const listed = async () => (await operator.inspect("k")).holders.map(({ owner, mode }) => `${owner} ${mode}`);
    expect((await listed()).toSorted()).toEqual(["newer shared", "older shared"]);

    const { signal, fencingToken } = readers[forced];
    signal.addEventListener("abort", () => void readers[forced].release());
    const result = await operator.forceRelease("k", { fencingToken, grace: 10_000 });
    expect(result.ended).toMatchObject([{ owner: forced }]);
    expect([signal.aborted, readers[other].signal.aborted]).toEqual([true, false]);
    expect(await listed()).toEqual([`${other} shared`]);
    await readers[other].release();
    await (await writing).release();
  });

  test.each(["token", "any"])("a reader that is deleting its row hides no writer from a release by %s", async (by) => {
    const table = newTable();
    await using locks = await openLocks(table);
    await using operator = await openLocks(table);
    const writer = await locks.acquire("k", { owner: "writer" });
    writer.signal.addEventListener("abort", () => void writer.release());
    const knex = application(database.url);
    const backend = server.postgres ? { backend: 0 } : {};
    await knex(`${table}_readers`).insert({ key: "k", claim: "gone", owner: "reader", token: 1, ...backend });

    let forcing: Promise<ForceReleaseResult> | undefined;
    await knex.transaction(async (trx) => {
      await trx(`${table}_readers`).where({ key: "k", claim: "gone" }).delete();
      expect((await operator.inspect("k")).holders).toMatchObject([{ owner: "writer" }]);
      const selector = by === "any" ? ({ any: true } as const) : { fencingToken: writer.fencingToken };
      forcing = operator.forceRelease("k", selector);
      await until(() => writer.signal.aborted);
    });
    expect((await forcing)?.ended).toContainEqual(expect.objectContaining({ owner: "writer" }));
  });
});

const placesWithReaders = servers.flatMap((server) =>
  (server.postgres ? (["for-update", "advisory"] as const) : (["for-update"] as const)).map((strategy) => ({
    ...server,
    strategy,
  })),
);

describe.each(placesWithReaders)("with $strategy on $name", (server) => {
  const { database, strategy } = server;

  test("a reader that a forced release could not list yet does not use its token", async () => {
    const table = newTable();
    const link = await database.link();
    onTestFinished(() => link.close());
    await using operator = await createLocks(openProvider(database.url, { strategy, table }));
    await using locks = await createLocks(openProvider(link.url, { strategy, table }), { backendTimeout: 60_000 });
    // Hold back the reader's row, which it writes after it has got its token.
    let sendRow: (() => void) | undefined;
    link.intercept((data) => {
      const isRow = /INSERT INTO \S+_readers/.test(Buffer.from(data).toString());
      return isRow && sendRow === undefined ? new Promise<void>((resolve) => (sendRow = resolve)) : undefined;
    });
    const reading = locks.acquire("k", { mode: "shared" });
    await until(() => sendRow !== undefined);
    const [row] = await database.query(`SELECT version FROM ${table} WHERE ${keyColumn(server)} = 'k'`);
    const fencingToken = BigInt(String(row!["version"]));

    expect(await operator.forceRelease("k", { fencingToken })).toEqual({ ended: [], certain: true });
    sendRow!();
    await using reader = await reading;
    expect(reader.fencingToken).toBeGreaterThan(fencingToken);
  });
});
