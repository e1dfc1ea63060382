import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { createLocks } from "@dlock/core";
import { lockInTransaction, pgExecutor } from "@dlock/sql";
import pg from "pg";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { freshDatabase, locksOf, openProvider } from "../helpers/fresh-database.js";
import { application, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres"))("with a schema in the URL", (server) => {
  async function shop() {
    const database = await freshDatabase(server);
    await database.query("CREATE SCHEMA shop");
    return database;
  }

  async function warningsOf(url: string): Promise<readonly string[]> {
    const codes: string[] = [];
    await (await createLocks(url, { connect: true, on: { warning: ({ code }) => void codes.push(code) } })).close();
    return codes;
  }

  test("sqlProvider and createLocks use the same table", async () => {
    const { url, tables } = await shop();
    const locks = await createLocks(`${url}?schema=shop`);
    onTestFinished(() => locks.close());
    await locks.acquire("k");
    expect(await (await locksOf(openProvider(`${url}?schema=shop`))).tryAcquire("k")).toBeUndefined();
    expect(await tables()).toEqual(["shop"]);
  });

  test("a table on the search path is reported, and that of another tenant is not", async () => {
    const { url, query } = await shop();
    await query("CREATE SCHEMA tenant");
    await openProvider(url, { schema: "tenant" }).connect();
    expect(await warningsOf(`${url}?schema=shop`)).toEqual([]);
    await openProvider(url, { schema: "public" }).connect();
    expect(await warningsOf(`${url}?schema=shop`)).toContain("TABLE_ELSEWHERE");
  });

  /** Ways in which an application selects the schema "shop". */
  const sources = {
    "the URL of a pool": (url: string) => new pg.Pool({ connectionString: `${url}?schema=shop` }),
    "the URL of knex": (url: string) => application(`${url}?schema=shop`),
    "a connect listener": (url: string) =>
      new pg.Pool({ connectionString: url }).on("connect", (client) => void client.query("SET search_path = shop")),
  };

  describe.each(Object.entries(sources))("%s", (_, sourceFor) => {
    test.each([0, 1])("selects the table of createLocks, whichever connects first: %i", async (first) => {
      const { url, tables } = await shop();
      const providers = [openProvider(sourceFor(url)), openProvider(`${url}?schema=shop`)];
      await (await locksOf(providers[first]!)).acquire("k");
      expect(await (await locksOf(providers[1 - first]!)).tryAcquire("k")).toBeUndefined();
      expect(await tables()).toEqual(["shop"]);
    });

    test.each([[["public"]], [["public", "shop"]]])("is refused beside tables in %j", async (schemas) => {
      const { url } = await shop();
      for (const schema of schemas) await openProvider(url, { schema, emit() {} }).connect();
      await expect(openProvider(sourceFor(url)).connect()).rejects.toThrow('{ schema: "public" }');
      await (await locksOf(openProvider(url, { schema: "public", emit() {} }))).acquire("k");
      const settled = await locksOf(openProvider(sourceFor(url), { schema: "public", emit() {} }));
      expect(await settled.tryAcquire("k")).toBeUndefined();
    });
  });

  test("a listener that selects nothing, and ?schema=public, keep an existing table", async () => {
    const { url } = await shop();
    for (const schema of ["public", "shop"]) await openProvider(url, { schema, emit() {} }).connect();
    const onConnect = (client: pg.ClientBase): unknown => client.query("SET search_path = shop");
    const listener = vi.fn<() => void>();
    const pools = {
      shop: new pg.Pool({ connectionString: url, onConnect } as pg.PoolConfig).on("connect", listener),
      public: new pg.Pool({ connectionString: `${url}?schema=public` }).on("connect", listener),
    };
    for (const [schema, pool] of Object.entries(pools)) {
      await (await locksOf(openProvider(url, { schema, emit() {} }))).acquire(schema);
      expect(await (await locksOf(openProvider(pool, { emit() {} }))).tryAcquire(schema)).toBeUndefined();
    }
    listener.mockClear();
    await openProvider(pools.public, { schema: "public", emit() {} }).connect();
    expect(listener).not.toHaveBeenCalled();
  });

  test("a provider without a listener warns the process of the second table", async () => {
    const { url } = await shop();
    for (const schema of ["shop", "public"]) await openProvider(url, { schema, emit: () => {} }).connect();
    // A process gives each warning only once.
    const program = `const provider = require("@dlock/sql").sqlProvider(new (require("pg").Pool)({ connectionString: process.argv[1] }));
      provider.connect().then(() => provider.close());`;
    const cwd = new URL("../..", import.meta.url);
    const { stderr } = await promisify(execFile)(process.execPath, ["-e", program, url], { cwd });
    expect(stderr).toContain("DLOCK_TABLE_ELSEWHERE");
  });

  test.each([0, 300])("a path that misses the table is refused when the provider is %i ms away", async (delayMs) => {
    const link = await server.database.link();
    onTestFinished(() => link.heal());
    const { url, name } = await shop();
    await openProvider(url, { schema: "shop" }).connect();
    const client = new pg.Client(url);
    await client.connect();
    onTestFinished(() => client.end());
    const provider = openProvider(link.url.replace(/[^/]*$/, name));
    link.delay(delayMs);
    await client.query("BEGIN");
    await expect(lockInTransaction(pgExecutor(client), "k", { locks: provider })).rejects.toMatchObject({
      field: "schema",
    });
  });
});
