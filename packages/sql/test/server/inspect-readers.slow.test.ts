import { createLocks, type ForceReleaseResult } from "@dlock/core";
import { until } from "@dlock/testbed/kit";
import { describe, expect, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("with for-update on $name", (server) => {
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
