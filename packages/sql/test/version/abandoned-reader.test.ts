import { until } from "@dlock/testbed/kit";
import { describe, expect, test } from "vitest";
import { keyColumn, newKey, newTable, openServers, provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("mariadb", "mysql"))("on $name", (server) => {
  const { database } = server;

  test("a reader that is released between two statements of its attempt leaves no row", async () => {
    const [link, table, key] = [await database.link(), newTable(), newKey()];
    const provider = provide(link.url, { table, strategy: "version" });
    await provider.createSchema();
    const rows = () => database.query(`SELECT 1 FROM ${table}_holders WHERE ${keyColumn(server)} = '${key}'`);
    const reader = claim(provider, key, 60_000, { mode: "shared" });
    // The first statement writes the row. The second, which makes the claim a holder, waits for that reply.
    link.delay(200, "replies");
    const attempt = tryAcquire(reader);
    await until(async () => (await rows()).length === 1);
    const released = reader.release();
    link.heal();
    await Promise.all([attempt, released]);
    expect(await rows()).toEqual([]);
  });

  test("a reader whose second statement failed leaves no row, even if its next attempt is refused", async () => {
    const [table, key] = [newTable(), newKey()];
    const provider = provide(database.url, { table, strategy: "version" });
    await provider.createSchema();
    const rows = () => database.query(`SELECT 1 FROM ${table}_holders WHERE ${keyColumn(server)} = '${key}'`);
    const [reader, writer] = [claim(provider, key, 60_000, { mode: "shared" }), claim(provider, key)];
    const lockWaitTimeout = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1205";
    await database.query(`CREATE TRIGGER ${table}_busy BEFORE UPDATE ON ${table} FOR EACH ROW ${lockWaitTimeout}`);
    await expect(tryAcquire(reader)).rejects.toMatchObject({ retryable: true, noEffect: true });
    expect(await rows()).toHaveLength(1);
    await database.query(`DROP TRIGGER ${table}_busy`);
    expect(await tryAcquire(writer)).toBeDefined();
    expect(await tryAcquire(reader)).toBeUndefined();
    await reader.release();
    expect(await rows()).toEqual([]);
  });
});
