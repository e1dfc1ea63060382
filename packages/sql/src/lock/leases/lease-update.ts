import type { CallLimits } from "../../families/contract/database.js";
import type { BatchOperation } from "./lease-batch.js";
import type { PreparedTable } from "./prepared-table.js";

/** Identifies the lease that a claim holds. */
export interface HeldLease {
  /** The key in its stored form. */
  readonly key: string;
  readonly claim: string;
  /** The new ttl in milliseconds. Only renewals have it. */
  readonly ttl?: number;
}

/** Creates the operation that renews or releases leases. Its result is true if the claim still held the lease. */
export function updateOperation(
  table: PreparedTable,
  singleSql: string,
  batchSql?: string,
): BatchOperation<HeldLease, boolean> {
  /** Resolves with no results if any lease was not updated, because the row count does not tell which one. */
  async function updateAll(sql: string, leases: readonly HeldLease[], limits: CallLimits): Promise<readonly true[]> {
    const [keys, claims] = [leases.map(({ key }) => key), leases.map(({ claim }) => claim)];
    const { affected } = await table.query(sql, { keys, claims, ttl: leases[0]?.ttl ?? 0 }, limits);
    return affected === leases.length ? leases.map(() => true) : [];
  }

  return {
    runOne: async (lease, limits) => (await table.query(singleSql, { ...lease }, limits)).affected === 1,
    runAll: batchSql === undefined ? undefined : (leases, limits) => updateAll(batchSql, leases, limits),
    groupKey: ({ ttl = 0 }) => ttl,
  };
}
