import type { TransactionRunner } from "../../executors/transaction-runner.js";

/** Caches, for each database, whether it is a multi-primary cluster. */
const clusters = new WeakMap<object, boolean>();

/**
 * In a multi-primary cluster, resolves with an SQL condition that is true only on the transaction's node. Otherwise
 * resolves with `undefined`.
 */
export async function clusterNodeCondition(trx: TransactionRunner): Promise<string | undefined> {
  const { nodes } = trx.family;
  if (nodes === undefined) return undefined;
  if (!clusters.has(trx.databaseId)) {
    const rows = [];
    for (const sql of nodes.find) rows.push(...(await trx.rows(sql, [])));
    clusters.set(
      trx.databaseId,
      rows.some(({ Value }) => !["0", "ON"].includes(String(Value))),
    );
  }
  if (!clusters.get(trx.databaseId)) return undefined;
  const [row] = await trx.rows(`SELECT ${nodes.name} AS node`, []);
  return `${nodes.name} = '${String(row?.["node"]).replaceAll("'", "''")}'`;
}
