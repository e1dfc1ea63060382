import type { OpenLocker } from "../locker.js";
import { openPool } from "./pool.js";

const create = "CREATE TABLE IF NOT EXISTS bare_row (name VARCHAR(200) PRIMARY KEY)";
const postgres = {
  insert: "INSERT INTO bare_row VALUES ($1) ON CONFLICT DO NOTHING",
  lock: "SELECT name FROM bare_row WHERE name = $1 FOR UPDATE",
};
const mysql = {
  insert: "INSERT IGNORE INTO bare_row VALUES (?)",
  lock: "SELECT name FROM bare_row WHERE name = ? FOR UPDATE",
};

/** Runs `BEGIN`, `SELECT … FOR UPDATE` on an existing row, and `COMMIT`. */
export const open: OpenLocker = async (url) => {
  const pool = openPool(url, 20);
  const { insert, lock } = url.startsWith("postgres") ? postgres : mysql;
  await pool.query(create);
  const rows = new Set<string>();
  return {
    acquire: async (key) => {
      if (!rows.has(key)) await pool.query(insert, [key]);
      rows.add(key);
      const connection = await pool.connect();
      await connection.query("BEGIN");
      await connection.query(lock, [key]);
      return async () => {
        await connection.query("COMMIT");
        connection.free();
      };
    },
    close: () => pool.close(),
  };
};
