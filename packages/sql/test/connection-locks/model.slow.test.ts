import { sqlProvider } from "@dlock/sql";
import { modelCheck } from "@dlock/testbed";
import { describe, expect, test } from "vitest";
import { openServers } from "../helpers/server.js";

const servers = await openServers("postgres", "mariadb", "mysql");
// The model of connection-based locks. The advisory locks of MySQL and MariaDB have no shared mode.
const variants = servers.flatMap((server) =>
  (server.postgres ? (["for-update", "advisory"] as const) : (["for-update"] as const)).map((strategy) => ({
    ...server,
    strategy,
  })),
);

describe.each(variants)("strategy $strategy on $name", ({ database, strategy }) => {
  test("readers and writers match the model under random schedules", async () => {
    const table = "model";
    const [here, there] = [0, 1].map(() => sqlProvider({ url: database.url }, { strategy, table, connections: 40 }));
    if (here === undefined || there === undefined) throw new Error("unreachable: there are two");
    await modelCheck({ providers: [here, there], atOnce: 6 });
    await Promise.all([here.close(), there.close()]);
    expect(await database.query(`SELECT claim FROM ${table}_readers`)).toEqual([]);
  });
});
