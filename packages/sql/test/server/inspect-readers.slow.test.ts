import { createLocks } from "@dlock/core";
import { until } from "@dlock/testbed/kit";
import { describe, expect, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { application, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("with for-update on $name", (server) => {
  const { database } = server;
  const openLocks = (table: string) =>
    createLocks(openProvider(database.url, { strategy: "for-update", table }), { ttl: 3_000 });

  test("a waiting writer hides no reader from inspect or from a forced release", async () => {
    const table = newTable();
    await using locks = await openLocks(table);
    await using operator = await openLocks(table);
    const first = await locks.acquire("k", { mode: "shared", owner: "first" });
    const second = await locks.acquire("k", { mode: "shared", owner: "second" });
    const writing = locks.acquire("k");
    const isWaitingWriter = (statement = ""): boolean => statement.includes(table) && statement.endsWith("FOR UPDATE");
    await until(async () => (await database.sessions()).some(({ statement }) => isWaitingWriter(statement)));

    const { holders } = await operator.inspect("k");
    expect(holders.map(({ owner, mode }) => `${owner} ${mode}`).toSorted()).toEqual(["first shared", "second shared"]);
    first.signal.addEventListener("abort", () => void first.release());
    const result = await operator.forceRelease("k", { fencingToken: first.fencingToken });
    expect(result.ended).toMatchObject([{ owner: "first" }]);
    expect([first.signal.aborted, second.signal.aborted]).toEqual([true, false]);
    await second.release();
    await (await writing).release();
  });

  test("a reader that is still deleting its row hides no writer from a forced release", async () => {
    const table = newTable();
    await using locks = await openLocks(table);
    await using operator = await openLocks(table);
    const writer = await locks.acquire("k", { owner: "writer" });
    writer.signal.addEventListener("abort", () => void writer.release());
    const knex = application(database.url);
    const backend = server.postgres ? { backend: 0 } : {};
    await knex(`${table}_readers`).insert({ key: "k", claim: "gone", owner: "reader", token: 1, ...backend });

    await knex.transaction(async (trx) => {
      await trx(`${table}_readers`).where({ key: "k", claim: "gone" }).delete();
      const result = await operator.forceRelease("k", { fencingToken: writer.fencingToken });
      expect(result.ended).toMatchObject([{ owner: "writer" }]);
    });
    expect(writer.signal.aborted).toBe(true);
  });
});
