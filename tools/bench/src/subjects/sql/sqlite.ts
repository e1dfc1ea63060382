import { randomUUID } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import { type OpenLocker, takenError } from "../locker.js";

/** Runs two synchronous statements on a file that is opened with dlock's settings. */
export const open: OpenLocker = async (url) => {
  const database = new DatabaseSync(url.replace(/^sqlite:/, ""));
  database.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL");
  database.exec("CREATE TABLE IF NOT EXISTS bare_lease (name TEXT PRIMARY KEY, owner TEXT, ends INTEGER)");
  const take = database.prepare(
    `INSERT INTO bare_lease VALUES (?, ?, ?)
    ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, ends = excluded.ends WHERE bare_lease.ends < ?`,
  );
  const remove = database.prepare("DELETE FROM bare_lease WHERE name = ? AND owner = ?");
  return {
    acquire: async (key) => {
      const [owner, now] = [randomUUID(), Date.now()];
      if (take.run(key, owner, now + 30_000, now).changes === 0) throw takenError(key);
      return () => remove.run(key, owner);
    },
    close: async () => database.close(),
  };
};
