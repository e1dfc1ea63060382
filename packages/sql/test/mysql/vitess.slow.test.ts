// No Vitess runs here. A MariaDB carries its name, and a relay gives its replies.
import { createLocks } from "@dlock/core";
import { schema } from "@dlock/sql";
import { isSelected, startMariadb } from "@dlock/testbed";
import { afterAll, describe, expect, test } from "vitest";
import { freshDatabase, locksOf, openProvider } from "../helpers/fresh-database.js";
import { refusal, startPooler } from "../helpers/pooler.js";
import { newKey, newTable, provide, type Server } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const servers: Server[] = [];
if (isSelected("mariadb")) {
  // The name MariaDB stays in the version, so that dlock uses the syntax that this server accepts. The relay expects
  // a session to number its prepared statements from 1, which a cached thread does not.
  const database = await startMariadb({ version: "10.11.0-MariaDB-Vitess", "thread-cache-size": "0" });
  afterAll(() => database.stop());
  servers.push({ name: "mariadb", postgres: false, database });
}

const target = "target: app.0.primary:";
const outages = [
  [1105, `${target} no healthy tablet available for 'keyspace:"app" shard:"0" tablet_type:PRIMARY'`],
  [1105, `${target} primary is not serving, there may be a reparent operation in progress`],
  [1105, `${target} vttablet: rpc error: code = Code(17) desc = operation not allowed in state NOT_SERVING`],
  [1105, `${target} vttablet: rpc error: code = Unavailable desc = error reading from server: EOF`],
  [1105, `${target} vttablet: Connection Closed`],
  [2002, `${target} vttablet: rpc error: code = Unavailable desc = net.Dial(mysql.sock) to local server failed`],
] as const;
const interruptions = [
  [1815, `${target} vttablet: rpc error: code = Internal desc = stream terminated`],
  [3024, `${target} vttablet: rpc error: code = Canceled desc = (errno 3024): Query execution was interrupted`],
] as const;

const isAcquisition = (sql: string): boolean => /INSERT INTO .*\nSELECT /.test(sql);

/** Refuses a lookup in `information_schema` that is correlated with the outer query, or lies three queries deep. */
function refuseUnplannable(sql: string): Buffer | undefined {
  if (/table_schema = [\w.]*schema_name/.test(sql)) return refusal(1105, "query arguments missing for schema_name");
  const depths = [...sql.matchAll(/information_schema/g)].map(({ index }) => {
    const before = sql.slice(0, index);
    return before.split("(").length - before.split(")").length;
  });
  return depths.some((depth) => depth >= 3) ? refusal(1054, "Unknown column '__sq1' in 'field list'") : undefined;
}

describe.each(servers)("a server that calls itself Vitess", (server) => {
  const { database } = server;

  test.each(["for-update", "advisory"])("is a pooler to %s, although its session IDs match", async (strategy) => {
    await expect(createLocks(`${database.url}?strategy=${strategy}`, { connect: true })).rejects.toMatchObject({
      code: "LOCK_CONFIG",
      message: expect.stringContaining("pooler"),
    });
  });

  test.each(["dlock", "a migration"])("has one holder at a time in tables from %s", async (creator) => {
    const url = await startPooler(database, { hasStaleInsertId: true, replacesReply: refuseUnplannable });
    const fresh = await freshDatabase(server, url);
    const statements = schema("mysql").split(";");
    if (creator === "a migration") await fresh.query(...statements.filter((sql) => sql.trim() !== ""));
    const one = await locksOf(openProvider(fresh.url));
    const other = await locksOf(openProvider(url, { schema: fresh.name }));
    for (const mode of ["exclusive", "shared"] as const) {
      await using _held = await one.acquire("key", { mode });
      expect(await other.tryAcquire("key")).toBeUndefined();
    }
  });

  test("refuses a keyspace that does not exist", async () => {
    const provider = openProvider(database.url, { schema: "missing" });
    await expect(provider.connect()).rejects.toMatchObject({ code: "LOCK_CONFIG", field: "schema" });
  });

  test.each(outages)("is waited for while it answers %i, %s", async (code, message) => {
    let failures = 3;
    const replacesReply = (sql: string) => {
      if (!isAcquisition(sql) || failures === 0) return undefined;
      failures -= 1;
      return refusal(code, message);
    };
    await using locks = await createLocks({ url: await startPooler(database, { replacesReply }), table: newTable() });
    expect(await locks.withLock(newKey(), () => "held")).toBe("held");
    expect(failures).toBe(0);
  });

  test.each([...outages, ...interruptions])(
    "may have granted the lease before it answers %i, %s",
    async (code, message) => {
      const [table, key] = [newTable(), newKey()];
      const replacesReply = (sql: string) => (isAcquisition(sql) ? refusal(code, message) : undefined);
      const failed = claim(provide(await startPooler(database, { replacesReply }), { table }), key);
      await expect(tryAcquire(failed)).rejects.toMatchObject({ code: "LOCK_BACKEND", noEffect: false });
      const rival = claim(provide(database.url, { table }), key);
      expect(await tryAcquire(rival)).toBeUndefined();
      await failed.release();
      expect(await tryAcquire(rival)).toBeTypeOf("bigint");
    },
  );

  test.each([
    "table dlock_leases not found",
    `${target} vttablet: rpc error: code = InvalidArgument desc = bad value, BindVars: {v1: "no healthy tablet"}`,
  ])("is not asked again after 1105, %s", async (message) => {
    const replacesReply = (sql: string) => (isAcquisition(sql) ? refusal(1105, message) : undefined);
    const provider = provide(await startPooler(database, { replacesReply }), { table: newTable() });
    await expect(tryAcquire(claim(provider, newKey()))).rejects.toMatchObject({ retryable: false });
  });
});
