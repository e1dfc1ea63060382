import type { Knex } from "knex";

/** MariaDB turns `innodb_snapshot_isolation` on by default since 11.6.2, so its tests run with each setting. */
export function snapshotSettings(server: string): readonly string[] {
  return server === "mariadb" ? ["DEFAULT", "OFF", "ON"] : ["DEFAULT"];
}

/**
 * Sets `innodb_snapshot_isolation` before a transaction's first read, and resolves with true if it is then on. Other
 * servers, and MariaDB before 10.6.18 and 10.11.8, lack the setting.
 */
export async function setSnapshotIsolation(trx: Knex.Transaction, server: string, setting: string): Promise<boolean> {
  if (server !== "mariadb") return false;
  const read = async (): Promise<string | undefined> => {
    const [rows] = (await trx.raw("SHOW VARIABLES LIKE 'innodb_snapshot_isolation'")) as [{ Value: string }[]];
    return rows[0]?.Value;
  };
  if ((await read()) === undefined) return false;
  await trx.raw(`SET SESSION innodb_snapshot_isolation = ${setting}`);
  return (await read()) === "ON";
}
