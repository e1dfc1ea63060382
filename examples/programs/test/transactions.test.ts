import { createLocks } from "@dlock/core";
import { isSelected, openPostgres } from "@dlock/testbed";
import pg from "pg";
import { expect, onTestFinished, test } from "vitest";
import { blocksOf, importCode } from "./import-block.js";

test.runIf(isSelected("postgres"))(
  "the manual's task with several statements does not rely on pg's queue",
  async () => {
    const [code = ""] = blocksOf("transactions.md", "`lockedTransaction`");
    const postgres = await openPostgres();
    onTestFinished(() => postgres.stop());
    await postgres.query("CREATE TABLE stock AS SELECT generate_series(1, 3) AS id, 5 AS units");
    // pg warns only once in a process, so the test counts the statements that it would queue.
    let queued = 0;
    class Client extends pg.Client {
      override query(...args: unknown[]): never {
        if (Reflect.get(this, "readyForQuery") === false) queued += 1;
        return super.query(...(args as [string])) as never;
      }
    }
    const pool = new pg.Pool({ connectionString: postgres.url, Client });
    onTestFinished(() => pool.end());
    await using locks = await createLocks("memory:");
    await importCode(code, { locks, pool });
    expect([queued, await postgres.query("SELECT DISTINCT units FROM stock")]).toEqual([0, [{ units: 4 }]]);
  },
);
