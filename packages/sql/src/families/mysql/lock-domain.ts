import type { QuerySession } from "../contract/session.js";
import type { LockDomain } from "../contract/transaction-family.js";
import { galeraSize, singlePrimary } from "./cluster.js";

/**
 * This reads no table, so it does not fix a transaction's snapshot. Hexadecimal does not depend on the character set of the
 * session. A replica returns no row, because a proxy may have sent only this statement there.
 */
const findServer = `SELECT HEX(CONCAT(@@hostname, ':', @@port /*!80000 , @@server_uuid */)) AS server FROM DUAL
WHERE CONCAT(@@GLOBAL.read_only) IN ('0', 'OFF') AND CONCAT(@@GLOBAL.innodb_read_only) IN ('0', 'OFF')`;

/** The database does not matter, because each statement names that of its table. The nodes of a cluster share tables. */
export async function findLockDomain(query: QuerySession): Promise<LockDomain> {
  const unknown = { server: undefined, database: undefined };
  for (const sql of [galeraSize, singlePrimary]) {
    // Some libraries rename columns.
    const [, value = "0"] = Object.values((await query(sql))[0] ?? {});
    if (!["0", "ON"].includes(String(value))) return unknown;
  }
  const [server] = Object.values((await query(findServer))[0] ?? {});
  return { ...unknown, server: server?.toString() };
}
