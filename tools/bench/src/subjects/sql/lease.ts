import { randomUUID } from "node:crypto";
import { type OpenLocker, takenError } from "../locker.js";
import { openPool } from "./pool.js";

const table = "CREATE TABLE IF NOT EXISTS bare_lease (name VARCHAR(200) PRIMARY KEY, owner VARCHAR(36), ends";
const postgres = {
  create: `${table} TIMESTAMPTZ)`,
  take: `INSERT INTO bare_lease VALUES ($1, $2, now() + interval '30 s')
    ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, ends = excluded.ends WHERE bare_lease.ends < now()`,
  remove: "DELETE FROM bare_lease WHERE name = $1 AND owner = $2",
};
const mysql = {
  create: `${table} TIMESTAMP(3))`,
  take: `INSERT INTO bare_lease VALUES (?, ?, NOW(3) + INTERVAL 30 SECOND)
    ON DUPLICATE KEY UPDATE owner = IF(ends < NOW(3), VALUES(owner), owner), ends = IF(ends < NOW(3), VALUES(ends), ends)`,
  remove: "DELETE FROM bare_lease WHERE name = ? AND owner = ?",
};

/** Upserts a row with an expiry time, and deletes it to release the lock. */
export const open: OpenLocker = async (url) => {
  const pool = openPool(url, 4);
  const { create, take, remove } = url.startsWith("postgres") ? postgres : mysql;
  await pool.query(create);
  return {
    acquire: async (key) => {
      const owner = randomUUID();
      if ((await pool.query(take, [key, owner])) === 0) throw takenError(key);
      return () => pool.query(remove, [key, owner]);
    },
    close: () => pool.close(),
  };
};
