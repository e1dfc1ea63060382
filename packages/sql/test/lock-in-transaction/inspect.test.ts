import { lockInTransaction } from "@dlock/sql";
import { describe, expect, onTestFinished, test } from "vitest";
import { locksOf, openProvider } from "../helpers/fresh-database.js";
import { application, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ postgres, database }) => {
  const strategies = postgres ? (["advisory", "for-update"] as const) : (["for-update"] as const);

  test.each(strategies)("inspect does not mistake a transaction for the last holder of %s", async (strategy) => {
    const provider = openProvider(database.url, { strategy, table: newTable() });
    const locks = await locksOf(provider);
    const owners = async () => (await locks.inspect("k")).holders.map(({ owner }) => owner);
    const earlier = await locks.acquire("k", { owner: "earlier" });
    const trx = await application(database.url).transaction();
    onTestFinished(async () => void (await trx.rollback()));
    const waiting = lockInTransaction(trx, "k", { locks: provider });
    expect(await owners()).toEqual(["earlier"]);
    await earlier.release();
    await waiting;
    expect(await owners()).toEqual(postgres ? [] : ["a transaction"]);
  });
});
