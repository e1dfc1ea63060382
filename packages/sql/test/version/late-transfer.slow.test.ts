import { acquireById, extendById, releaseById } from "@dlock/core/recipes";
import { isSelected, startMariadb, startMysql } from "@dlock/testbed";
import { deadlineIn, sleep, until } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { locksOf } from "../helpers/fresh-database.js";
import { startPooler } from "../helpers/pooler.js";
import { application, micros, newKey, newTable, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const servers = (await openServers("postgres", "mariadb", "mysql")).map((server) => ({ ...server, clock: "running" }));
for (const name of (["mariadb", "mysql"] as const).filter((one) => isSelected(one))) {
  const database = await (name === "mariadb" ? startMariadb : startMysql)({ "sysdate-is-now": "ON" });
  afterAll(() => database.stop());
  servers.push({ name, postgres: false, database, clock: "frozen" });
}

describe.each(servers)("on $name, whose clock is $clock during a statement", (server) => {
  const { database, postgres } = server;
  const lease = { owner: "test", ttl: 60_000 };
  const extension = `expires = ${micros(server)} + 60000000`;

  test.each([
    ["acquired again", `version = ${micros(server)}, ${extension}`],
    ["extended", extension],
  ])("a stalled transfer does not take a lock that its ticket has %s since the deadline", async (_, change) => {
    const [table, key] = [newTable(), newKey()];
    const link = await database.link();
    onTestFinished(() => link.close());
    // Behind a pooler, a MySQL session has the server's time zone and lock timeout, and is never killed.
    const provider = provide(postgres ? link.url : await startPooler(database), { table });
    const holder = claim(provider, key);
    await tryAcquire(holder);
    expect(await holder.transfer?.({ ...lease, toTicket: "id" }, deadlineIn(10_000))).toBeTypeOf("bigint");
    const running = () =>
      database.query(
        postgres
          ? `SELECT 1 FROM pg_stat_activity WHERE state = 'active' AND query LIKE 'WITH%${table}%'`
          : `SELECT 1 FROM information_schema.processlist WHERE info LIKE '%UPDATE%${table}%' AND id <> CONNECTION_ID()`,
      );

    // The transaction stalls the transfer, and then stands in for the calls that overtake it.
    const trx = await application(database.url).transaction();
    onTestFinished(async () => void (trx.isCompleted() || (await trx.rollback())));
    await trx.raw(`UPDATE ${table} SET owner = 'stalling' WHERE claim = 'ticket/id'`);
    const deadline = deadlineIn(600);
    const outcome = claim(provider, key)
      .transfer?.({ ...lease, fromTicket: "id" }, deadline)
      .catch((error: unknown) => error);
    await until(async () => (await running()).length > 0 || performance.now() > deadline);
    // Keep the client from cancelling the statement on PostgreSQL.
    link.freeze();
    expect(await outcome).toMatchObject({ code: "LOCK_BACKEND" });
    await sleep(50);
    await trx.raw(`UPDATE ${table} SET ${change} WHERE claim = 'ticket/id'`);
    await trx.commit();

    await expect.poll(running, { timeout: 10_000 }).toEqual([]);
    expect(await database.query(`SELECT 1 FROM ${table} WHERE claim = 'ticket/id'`)).toHaveLength(1);
  });

  test("an id acquires, extends and releases its lock", async () => {
    const [locks, key, options] = [await locksOf(provide(database.url)), newKey(), { ttl: 60_000 }];
    await acquireById(locks, key, "id", options);
    expect(await extendById(locks, key, "id", options)).toBe(true);
    expect(await releaseById(locks, key, "id")).toBe(true);
    expect(await extendById(locks, key, "id", options)).toBe(false);
  });
});
