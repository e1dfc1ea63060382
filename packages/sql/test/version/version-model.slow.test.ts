import { join } from "node:path";
import { modelCheck } from "@dlock/testbed";
import { describe, expect, test } from "vitest";
import { newTable, openServers, provide } from "../helpers/server.js";
import { connect, directory, open } from "../helpers/store.js";

const title = "readers, writers and permits match the model under random schedules";

test(`${title}, on sqlite`, async () => {
  const file = join(directory(), "locks.db");
  await modelCheck({ providers: [open(file), open(file)] });
  const side = connect(file);
  expect(side.prepare("SELECT count(*) AS left FROM dlock_leases_holders").all()).toEqual([{ left: 0 }]);
  side.close();
});

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database }) => {
  test(title, async () => {
    const table = newTable();
    // One connection for each concurrent schedule, because the model does not tolerate claims that wait for a
    // connection.
    const options = { table, connections: 16 };
    const providers = [provide(database.url, options), provide(database.url, options)] as const;
    await modelCheck({ providers });
    const [left] = (await database.query(`SELECT count(*) AS n FROM ${table}_holders`)) as readonly { n: unknown }[];
    expect(Number(left?.n)).toBe(0);
  });
});
