import { isSelected, startPgbouncer } from "@dlock/testbed";
import { now } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Connection } from "../../src/client/connection.js";
import { Connector } from "../../src/client/connector.js";
import { urlSource } from "../../src/client/server-source.js";
import { openServers } from "../helpers/server.js";

const [server] = await openServers("postgres");
const sql = "SELECT $1::text AS value";

async function open(url: string): Promise<Connection> {
  const connector = new Connector(urlSource({ url }));
  onTestFinished(() => connector.close());
  return (await connector.open(now() + 10_000)).connection;
}

const values = async (connection: Connection, text: string, ...bindings: readonly string[]): Promise<unknown[]> =>
  (await connection.run(text, bindings, now() + 10_000)).rows.flatMap((row) => Object.values(row));
const names = (connection: Connection): Promise<unknown[]> =>
  values(connection, "SELECT name FROM pg_catalog.pg_prepared_statements");

describe.runIf(server)("statements that PostgreSQL keeps prepared by name", () => {
  const url = server?.database.url ?? "";

  test("are those that repeat, up to 64", async () => {
    const connection = await open(url);
    await values(connection, sql, "first");
    expect(await names(connection)).toEqual([]);
    for (const value of ["second", "third"]) expect(await values(connection, sql, value)).toEqual([value]);
    expect(await names(connection)).toHaveLength(1);
    for (let other = 0; other < 100; other++) {
      for (const value of ["a", "b"]) await values(connection, `${sql} -- ${other}`, value);
    }
    expect(await names(connection)).toHaveLength(64);
  });

  test("fall back to unnamed statements if they are deallocated or a column type changes", async () => {
    for (const invalidation of ["DEALLOCATE ALL", "ALTER TABLE altered ALTER COLUMN value TYPE text"]) {
      const connection = await open(url);
      await values(
        connection,
        "DROP TABLE IF EXISTS altered; CREATE TABLE altered (value int); INSERT INTO altered VALUES (1)",
      );
      const select = "SELECT value FROM altered WHERE value::text = $1";
      for (let times = 0; times < 3; times++) expect(await values(connection, select, "1")).toEqual(["1"]);
      await values(connection, invalidation);
      expect(await values(connection, select, "1")).toEqual(["1"]);
    }
  });

  test.runIf(isSelected("pgbouncer"))("are not used behind a pooler, which shares sessions among clients", async () => {
    const pooler = await startPgbouncer({ url }, { default_pool_size: "1" });
    onTestFinished(() => pooler.stop());
    const connection = await open(pooler.url);
    for (const value of ["a", "b", "c"]) expect(await values(connection, sql, value)).toEqual([value]);
    expect(await names(connection)).toEqual([]);
  });
});
