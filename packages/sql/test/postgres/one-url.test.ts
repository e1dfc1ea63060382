import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { createLocks } from "@dlock/core";
import { lockInTransaction, pgExecutor } from "@dlock/sql";
import pg from "pg";
import { describe, expect, onTestFinished, test } from "vitest";
import { freshDatabase, locksOf, openProvider } from "../helpers/fresh-database.js";
import { openServers } from "../helpers/server.js";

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

  test.each(["the pool", "the URL", "neither"])("a split is never silent if %s connects first", async (first) => {
    const url = `${(await shop()).url}?schema=shop`;
    const codes: string[] = [];
    const emit = ({ code }: { code: string }) => void codes.push(code);
    const fromPool = () =>
      openProvider(new pg.Pool({ connectionString: url }), { emit })
        .connect()
        .catch(emit);
    const fromUrl = () => openProvider(url, { emit }).connect();
    if (first === "the pool") await fromPool().then(fromUrl);
    else if (first === "the URL") await fromUrl().then(fromPool);
    else await Promise.all([fromPool(), fromUrl()]);
    expect(codes.join()).toMatch(/TABLE_ELSEWHERE|LOCK_CONFIG/);
  });

  test("a provider without a listener warns the process of the second table", async () => {
    const { url } = await shop();
    for (const schema of ["shop", "public"]) await openProvider(url, { schema, emit: () => {} }).connect();
    // A process gives each warning only once.
    const program = `const provider = require("@dlock/sql").sqlProvider(new (require("pg").Pool)({ connectionString: process.argv[1] }));
      provider.connect().then(() => provider.close());`;
    const cwd = new URL("../..", import.meta.url);
    const { stderr } = await promisify(execFile)(process.execPath, ["-e", program, `${url}?schema=shop`], { cwd });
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
