import type { OpenLocker } from "../locker.js";
import { openPool } from "./pool.js";

const postgres = {
  lock: "SELECT pg_advisory_lock(hashtextextended($1, 0))",
  unlock: "SELECT pg_advisory_unlock(hashtextextended($1, 0))",
};
const mysql = { lock: "SELECT GET_LOCK(?, 3600)", unlock: "SELECT RELEASE_LOCK(?)" };

/** Calls the database's lock and unlock functions on one connection. */
export const open: OpenLocker = (url) => {
  const pool = openPool(url, 20);
  const { lock, unlock } = url.startsWith("postgres") ? postgres : mysql;
  return {
    acquire: async (key) => {
      const connection = await pool.connect();
      await connection.query(lock, [key]);
      return async () => {
        await connection.query(unlock, [key]);
        connection.free();
      };
    },
    close: () => pool.close(),
  };
};
