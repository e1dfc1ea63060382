import type { CallLimits } from "../../families/contract/database.js";
import type { LeaseStatement } from "./lease-batch.js";
import type { PreparedTable } from "./prepared-table.js";

/** The lease of a claim. */
export interface OwnLease {
  /** The stored key. */
  readonly key: string;
  readonly claim: string;
  /** ms, for a renewal. */
  readonly ttl?: number;
}

/** Renews or releases leases, by the statement for `one` or that for `all`. The answer is true for a lease that was still the claim's. */
export function leaseUpdate(table: PreparedTable, one: string, all?: string): LeaseStatement<OwnLease, boolean> {
  /** Resolves with no answers if any lease was not written: the statement does not tell which. */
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
