import { statSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SqliteDatabase } from "../../src/families/sqlite/database.js";
import { loadDriver } from "../../src/families/sqlite/driver.js";
import { fileSource } from "../../src/families/sqlite/file-source.js";
import { now } from "@dlock/testbed/kit";
import { connect, directory, foreign } from "../helpers/store.js";

const mebibyte = 2 ** 20;

/** A database that reports each checkpoint before running it. */
function open(file: string, onCheckpoint: () => void = () => {}) {
  const source = fileSource("filename", file, loadDriver(undefined));
  const watched = {
    ...source,
    open: async () => {
      const opened = await source.open();
      const { connection } = opened;
      const exec = (sql: string): unknown => {
        if (sql.includes("wal_checkpoint")) onCheckpoint();
        return connection.exec(sql);
      };
      return {
        close: () => opened.close(),
        connection: { exec, prepare: connection.prepare.bind(connection), close: () => connection.close() },
      };
    },
  };
  const database = new SqliteDatabase(watched, () => {});
  onTestFinished(() => database.close());
  return database;
}

/** Writes this many bytes to the WAL, in transactions of a few pages. */
async function fill(database: SqliteDatabase, bytes: number): Promise<void> {
  const limits = { deadline: now() + 60_000 };
  await database.query("CREATE TABLE IF NOT EXISTS t (a BLOB)", {}, limits);
  for (let written = 0; written < bytes; written += 2 ** 15) {
    await database.query("REPLACE INTO t (rowid, a) VALUES (1, randomblob(32768))", {}, limits);
  }
}

test("a checkpoint blocks all writers, and the WAL stays small", async () => {
  const file = join(directory(), "locks.db");
  const writer = foreign(file);
  const refusals: unknown[] = [];
  const database = open(file, () => {
    try {
      writer.exec("BEGIN IMMEDIATE");
      writer.exec("ROLLBACK");
      refusals.push("none");
    } catch (error) {
      refusals.push(String(error));
    }
  });
  await fill(database, 12 * mebibyte);
  // One checkpoint is due for every 4 MB.
  expect(refusals.length).toBeGreaterThan(1);
  expect(refusals.length).toBeLessThan(5);
  for (const refusal of refusals) expect(refusal).toContain("locked");
  expect(statSync(`${file}-wal`).size).toBeLessThan(6 * mebibyte);
});

test("a WAL that grew during a long read transaction shrinks afterwards", async () => {
  const file = join(directory(), "locks.db");
  const database = open(file);
  await fill(database, 4_096);
  const reader = connect(file);
  reader.exec("BEGIN");
  reader.prepare("SELECT count(*) FROM t").all();
  await fill(database, 12 * mebibyte);
  expect(statSync(`${file}-wal`).size).toBeGreaterThan(10 * mebibyte);
  reader.exec("COMMIT");
  reader.close();
  await fill(database, mebibyte);
  expect(statSync(`${file}-wal`).size).toBeLessThan(6 * mebibyte);
});
