import { createLocks } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { isSelected, startMysql } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import createKnex from "knex";
import { expect, onTestFinished, test } from "vitest";
import { newKey } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

// During such a statement, MySQL fails to list its sessions, and a connection needs that list to identify itself.
test.runIf(isSelected("mysql")).each(["ON", "OFF"])(
  "MySQL locks work whatever characters other sessions' statements contain, with the performance schema %s",
  async (schema) => {
    const database = await startMysql({ "performance-schema": schema });
    onTestFinished(() => database.stop());
    let over = false;
    const others = (async () => {
      // If MySQL has no other process list, there must be a gap between two such statements.
      while (!over) {
        await database.query("SELECT '🔑', SLEEP(0.3)");
        if (schema === "OFF") await sleep(30);
      }
    })();
    for (const strategy of ["version", "for-update", "advisory"] as const) {
      const locks = await createLocks(sqlProvider({ url: database.url }, { strategy }));
      onTestFinished(() => locks.close());
      const held = await Promise.all(Array.from({ length: 10 }, () => locks.acquire(newKey())));
      expect(await Promise.all(held.map((lock) => lock.release()))).not.toContain(false);
    }
    over = true;
    await others;
  },
);

test.runIf(isSelected("mysql"))(
  "a MySQL lock is released from another connection even if the performance schema omits its session",
  async () => {
    const most = { "performance-schema": "ON", "performance-schema-max-thread-instances": "20" };
    const database = await startMysql(most);
    onTestFinished(() => database.stop());
    const link = await database.link();
    onTestFinished(() => link.close());
    const { hostname: host, username: user, password, pathname } = new URL(database.url);
    let port = Number(new URL(link.url).port);
    const connection = () => ({ host, port, user, password, database: pathname.slice(1) });
    const provider = sqlProvider(createKnex({ client: "mysql2", connection }), { strategy: "advisory" });
    onTestFinished(() => provider.close());
    const [key, other] = [newKey(), sqlProvider({ url: database.url }, { strategy: "advisory" })];
    onTestFinished(() => other.close());
    const holder = claim(provider, key);
    expect(await tryAcquire(holder)).toBeTypeOf("bigint");
    link.freeze();
    port = Number(new URL(database.url).port);
    await holder.release();
    expect(await tryAcquire(claim(other, key))).toBeTypeOf("bigint");
    link.heal();
  },
);
