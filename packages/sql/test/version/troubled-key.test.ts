import { createLocks } from "@dlock/core";
import { lockInTransaction } from "@dlock/sql";
import { assertFasterThan, until } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { application, newTable, openServers } from "../helpers/server.js";

const shared = { mode: "shared" } as const;

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database, postgres }) => {
  test("a reader that gives up behind a transaction is cleaned up while that is still open", async () => {
    const [table, link] = [newTable(), await database.link()];
    await using locks = await createLocks({ url: link.url, table });
    await using other = await createLocks({ url: database.url, table }, { ttl: 500 });
    await locks.withLock("key", shared, () => {});
    const trx = await application(database.url).transaction();
    onTestFinished(async () => void (await trx.rollback()));
    await lockInTransaction(trx, "key", { locks: other });
    await until(
      async () => (await database.query(`SELECT 1 FROM ${table} WHERE expires > ${nowMicros()}`)).length === 1,
    );

    const [stop, warnings] = [new AbortController(), [] as string[]];
    locks.on("warning", ({ code }) => void warnings.push(code));
    // Only a join has this limit of a group of readers.
    link.intercept((data) => void (Buffer.from(data).includes("2147483648") && stop.abort()));
    await expect(locks.acquire("key", { ...shared, signal: stop.signal })).rejects.toMatchObject({
      name: "AbortError",
    });
    const startedAt = performance.now();
    await locks.close();
    assertFasterThan(performance.now() - startedAt, 5_000);
    expect(warnings).not.toContain("NOT_RELEASED");
  });

  test.runIf(postgres)("tries that wait for one key's slow commit leave room for another key", async () => {
    const table = newTable();
    await using first = await createLocks({ url: database.url, table });
    await using locks = await createLocks({ url: database.url, table });
    for (const each of [first, locks]) await each.withLock("slow", shared, () => {});
    await database.query(`CREATE FUNCTION ${table}() RETURNS trigger LANGUAGE plpgsql
      AS 'BEGIN PERFORM pg_sleep(3); RETURN NULL; END';
      CREATE TRIGGER stall AFTER UPDATE ON ${table} FOR EACH ROW
      WHEN (NEW.key = 'slow' AND OLD.claim = '' AND NEW.claim <> '') EXECUTE PROCEDURE ${table}()`);
    const joining = first.tryAcquire("slow", shared).catch(() => {});
    await until(
      async () => (await database.query("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'")).length > 0,
    );

    const order: string[] = [];
    const tries = Array.from({ length: 100 }, () => locks.tryAcquire("slow", shared).finally(() => order.push("slow")));
    await locks.withLock("other", () => order.push("other"));
    await Promise.allSettled([joining, ...tries]);
    expect(order[0]).toBe("other");
  });
});

/** A lease that has not expired ends after this time, and so does the row with the layout number. */
function nowMicros(): number {
  return Date.now() * 1_000;
}
