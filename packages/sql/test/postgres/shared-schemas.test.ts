import { type BackendSource, createLocks, type LocksOptions, type ProviderNotice } from "@dlock/core";
import { lockInTransaction, pgExecutor } from "@dlock/sql";
import pg from "pg";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { freshDatabase, openProvider } from "../helpers/fresh-database.js";
import { openServers } from "../helpers/server.js";

async function open(where: BackendSource, options: LocksOptions = {}) {
  const warnings: ProviderNotice[] = [];
  const locks = await createLocks(where, { connect: true, ...options, on: { warning: (one) => warnings.push(one) } });
  onTestFinished(() => locks.close());
  return { locks, warnings };
}

const sharing = (message: RegExp) => [
  { code: "SCHEMAS_SHARE_LOCKS", severity: "warning", message: expect.stringMatching(message) },
];

describe.each(await openServers("postgres"))("two schemas of one database", (server) => {
  async function withSchemas(...names: readonly string[]): Promise<string> {
    const { url, query } = await freshDatabase(server);
    await query(names.map((name) => `CREATE SCHEMA ${name}`).join(";"));
    return url;
  }

  test.each(["advisory", "for-update"])(
    "share the locks of %s, and a warning says what separates them",
    async (name) => {
      const url = `${await withSchemas("staging", "live")}?strategy=${name}`;
      const staging = await open(`${url}&schema=staging`);
      await staging.locks.acquire("k");
      const live = await open(`${url}&schema=live`);
      expect(await live.locks.tryAcquire("k")).toBeUndefined();
      expect(staging.warnings).toEqual([]);
      expect(live.warnings).toMatchObject(sharing(/same name in staging, .*set another table .*Another prefix/));
      expect(await live.locks.prefixed("live:").tryAcquire("k")).toBeDefined();
      const ownTable = await open(`${url}&schema=live&table=live_locks`);
      expect(await ownTable.locks.tryAcquire("k")).toBeDefined();
      expect(ownTable.warnings).toEqual([]);
    },
  );

  test.each([
    ["strategy=advisory", false],
    ["strategy=for-update", false],
    ["strategy=advisory&keys=numeric", true],
  ])("get separate locks and no warning with %s after its first advice", async (options, needsDatabase) => {
    const { url, query } = await freshDatabase(server);
    await query("CREATE SCHEMA staging; CREATE SCHEMA live");
    const [staging, live] = [`${url}?${options}&schema=staging`, `${url}?${options}&schema=live`];
    await (await open(staging)).locks.withLock("42", () => {});
    const before = await open(live);
    await before.locks.withLock("42", () => {});
    await before.locks.close();
    const [, oldTable] = /^(\S+) may share/.exec(before.warnings[0]?.message ?? "") ?? [];
    await query(`DROP TABLE ${oldTable}`);
    const moved = needsDatabase ? `${await withSchemas("live")}?${options}&schema=live` : `${live}&table=live_locks`;
    for (const { locks, warnings } of [await open(moved), await open(staging)]) {
      expect(await locks.tryAcquire("42")).toBeDefined();
      expect(warnings).toEqual([]);
    }
  });

  test("share numeric keys in any table, so the warning recommends a database or a prefix", async () => {
    const url = `${await withSchemas("staging", "live")}?strategy=advisory&keys=numeric`;
    await (await open(`${url}&schema=staging`)).locks.acquire("42");
    expect(await (await open(`${url}&schema=live&table=live_locks`)).locks.tryAcquire("42")).toBeUndefined();
    const live = await open(`${url}&schema=live`);
    expect(live.warnings).toMatchObject(sharing(/a database of its own, .*Another prefix, such as "7,"/));
    expect(await live.locks.tryAcquire("7,42")).toBeDefined();
  });

  test("are named only in part if there are many, and a table on the search path is not called separate", async () => {
    const url = await withSchemas("a", "b", "c", "d");
    for (const schema of ["public", "a", "b", "c", "d"]) await openProvider(url, { schema, emit() {} }).connect();
    expect((await open(`${url}?strategy=advisory`)).warnings).toMatchObject(sharing(/ in a, b, c and 1 more,/));
    expect((await open(`${url}?strategy=advisory&schema=a`)).warnings).toMatchObject(sharing(/ in b, c, d and 1/));
  });

  test("are recommended for separate locks only with the default strategy", async () => {
    const url = await withSchemas("staging");
    await open(`${url}?schema=staging`);
    await expect(open(url)).rejects.toThrow("or to public for separate locks");
    await expect(open(`${url}?strategy=advisory`)).rejects.toThrow("public with another prefix or table for separate");
  });

  test("cause the warning in a migration, which is not refused", async () => {
    const url = `${await withSchemas("a", "b")}?strategy=advisory`;
    const backends = { a: `${url}&schema=a`, b: `${url}&schema=b`, both: { migrate: { from: "a", to: "b" } } };
    const { locks, warnings } = await open({ backends, default: "both" }, { connect: false });
    expect(await locks.tryAcquire("k")).toBeUndefined();
    expect(warnings).toMatchObject(sharing(/a migration between them blocks every key/));
  });

  test("cause one warning for a provider and its locks in transactions", async () => {
    const url = await withSchemas("live");
    await openProvider(url, { strategy: "for-update" }).connect();
    const emitWarning = vi.spyOn(process, "emitWarning");
    onTestFinished(() => emitWarning.mockRestore());
    const { locks, warnings } = await open(`${url}?strategy=for-update&schema=live`, { connect: false });
    const client = new pg.Client(url);
    await client.connect();
    onTestFinished(() => client.end());
    await client.query("BEGIN");
    await lockInTransaction(pgExecutor(client), "k", { locks });
    expect(warnings).toMatchObject(sharing(/same name in public/));
    expect(await locks.tryAcquire("k")).toBeUndefined();
    expect(warnings).toHaveLength(1);
    expect(emitWarning).not.toHaveBeenCalled();
  });
});
