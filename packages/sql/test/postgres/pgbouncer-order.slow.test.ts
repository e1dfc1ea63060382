import { isSelected, startPostgres, startPgbouncer } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";
import { locksOf, openProvider } from "../helpers/fresh-database.js";
import { servedOrder } from "../helpers/order.js";

test.runIf(isSelected("postgres") && isSelected("pgbouncer"))(
  "behind a transaction pooler, waiters of version are served in order",
  async () => {
    const database = await startPostgres();
    onTestFinished(() => database.stop());
    const pooler = await startPgbouncer(database);
    onTestFinished(() => pooler.stop());
    const all = await Promise.all(Array.from({ length: 5 }, () => locksOf(openProvider(pooler.url))));
    const sql = "SELECT 1 FROM dlock_leases JOIN dlock_leases_holders USING (key) WHERE day < 0";
    expect(await servedOrder(all, "key", async () => (await database.query(sql)).length)).toEqual([1, 2, 3, 4, 0]);
  },
);
