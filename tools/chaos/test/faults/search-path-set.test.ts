import { isSelected, type Pgbouncer, startPgbouncer, startPostgres, type StartedDatabase } from "@dlock/testbed";
import { Client } from "pg";
import { afterEach, describe, expect, test } from "vitest";
import type { FaultContext } from "../../src/faults/fault.js";
import { searchPathSet } from "../../src/faults/sql/search-path-set.js";

const context = {} as FaultContext;
let [postgres, pooler]: [StartedDatabase?, Pgbouncer?] = [];

afterEach(async () => {
  await pooler?.stop();
  await postgres?.stop();
});

describe.runIf(isSelected("postgres") && isSelected("pgbouncer"))("search-path-set", () => {
  test("leaves its search path to the next client, and has an effect if that client is dlock", async () => {
    postgres = await startPostgres();
    pooler = await startPgbouncer(postgres, { default_pool_size: "8" });
    const fault = searchPathSet(pooler.url, postgres);
    expect(await (await fault.inject(context))?.()).toBe(false);
    const client = new Client({ connectionString: pooler.url });
    await client.connect();
    try {
      const path = async () => (await client.query("select current_setting('search_path') as dlock")).rows[0];
      const heal = await fault.inject(context);
      expect(await path()).toEqual({ dlock: "elsewhere" });
      expect(await heal?.()).toBe(true);
      expect(await path()).toEqual({ dlock: '"$user", public' });
    } finally {
      await client.end();
    }
  });
});
