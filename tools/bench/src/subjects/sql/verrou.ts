import { DatabaseSync, type SQLInputValue } from "node:sqlite";
import { Verrou } from "@verrou/core";
import { kyselyStore } from "@verrou/core/drivers/kysely";
import { Kysely, type SqliteDatabase, SqliteDialect } from "kysely";
import { type OpenLocker, takenError } from "../locker.js";

/** verrou on Kysely, with the driver and the journal settings of dlock. Its default journal would wait for the disk. */
export const open: OpenLocker = (url) => {
  const file = new DatabaseSync(`${url.replace(/^sqlite:/, "")}.verrou`);
  file.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL");
  // Kysely expects the API of better-sqlite3.
  const prepare = (sql: string) => ({
    reader: sql.startsWith("select"),
    all: (values: readonly SQLInputValue[]) => file.prepare(sql).all(...values),
    run: (values: readonly SQLInputValue[]) => file.prepare(sql).run(...values),
  });
  const database = { prepare, close: () => file.close() } as unknown as SqliteDatabase;
  const connection = new Kysely({ dialect: new SqliteDialect({ database }) });
  const verrou = new Verrou({ default: "sqlite", stores: { sqlite: { driver: kyselyStore({ connection }) } } });
  return {
    acquire: async (key) => {
      const lock = verrou.createLock(key, 30_000);
      if (!(await lock.acquire())) throw takenError(key);
      return () => lock.release();
    },
    close: () => connection.destroy(),
  };
};
