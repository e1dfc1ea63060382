import { lockInTransaction, pgExecutor } from "@dlock/sql";
import { isSelected, startPostgres } from "@dlock/testbed";
import { until } from "@dlock/testbed/kit";
import pg from "pg";
import { expect, onTestFinished, test } from "vitest";
import { locksOf, openProvider } from "../helpers/fresh-database.js";

test.runIf(isSelected("postgres"))(
  "a waiting transaction gets a released lease although the server's clock was set back",
  { retry: 0 },
  async ({ skip }) => {
    const database = await startPostgres({}, { clock: true });
    onTestFinished(() => database.stop());
    const { clock } = database.server;
    if (clock === undefined) return skip("The server's clock cannot be moved in a container or without libfaketime.");
    const locks = await locksOf(openProvider(database.url));
    const holder = await locks.acquire("k");
    const client = new pg.Client({ connectionString: database.url, application_name: "waiter" });
    await client.connect();
    onTestFinished(() => client.end());
    await client.query("BEGIN");

    const waiting = Promise.allSettled([lockInTransaction(pgExecutor(client), "k", { locks, waitTimeout: 15_000 })]);
    const findWait = `SELECT 1 FROM pg_stat_activity WHERE application_name = 'waiter' AND query LIKE '%dlock.wait%'
      AND clock_timestamp() - xact_start > interval '300 ms'`;
    await until(async () => (await database.query(findWait)).length > 0);
    clock.move(-3_600_000);
    await holder.release();

    expect(await waiting).toMatchObject([{ status: "fulfilled" }]);
    expect(await locks.tryAcquire("k")).toBeUndefined();
    await client.query("COMMIT");
  },
);
