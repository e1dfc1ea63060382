import type { CallLimits } from "../../families/contract/database.js";
import type { LeaseStatement } from "./lease-batch.js";
import type { PreparedTable } from "./prepared-table.js";

/** Identifies the lease that a claim holds. */
export interface OwnLease {
  /** The key in its stored form. */
  readonly key: string;
  readonly claim: string;
  /** The new ttl in milliseconds. Only renewals have it. */
  readonly ttl?: number;
}

/** Creates the operation that renews or releases leases. Its result is true if the claim still held the lease. */
export function leaseUpdate(table: PreparedTable, one: string, all?: string): LeaseStatement<OwnLease, boolean> {
  /** Resolves with no results if any lease was not updated, because the row count does not tell which one. */
  async function updateAll(sql: string, leases: readonly OwnLease[], limits: CallLimits): Promise<readonly true[]> {
    const [keys, claims] = [leases.map(({ key }) => key), leases.map(({ claim }) => claim)];
    const { affected } = await table.query(sql, { keys, claims, ttl: leases[0]?.ttl ?? 0 }, limits);
    return affected === leases.length ? leases.map(() => true) : [];
  }

  return {
    one: async (lease, limits) => (await table.query(one, { ...lease }, limits)).affected === 1,
    all: all === undefined ? undefined : (leases, limits) => updateAll(all, leases, limits),
    alike: ({ ttl = 0 }) => ttl,
  };
}
