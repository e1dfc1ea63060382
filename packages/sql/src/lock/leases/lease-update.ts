import type { CallLimits } from "../../families/contract/database.js";
import type { RenewalBindings } from "../../families/contract/statements/leases.js";
import type { BatchOperation } from "./lease-batch.js";
import type { PreparedTable } from "./prepared-table.js";
import { mergeRenewals, renewalGroup } from "./renewal-batch.js";

/** Identifies the lease that a claim holds. */
export interface HeldLease {
  /** The key in its stored form. */
  readonly key: string;
  readonly claim: string;
  /** Absent in a release. */
  readonly renewal?: RenewalBindings;
}

/** Creates the operation that renews or releases leases. Its result is true if it updated the claim's lease. */
export function updateOperation(
  table: PreparedTable,
  singleSql: string,
  batchSql?: string,
): BatchOperation<HeldLease, boolean> {
  /** Resolves with no results if any lease was not updated, because the row count does not tell which one. */
  async function updateAll(sql: string, leases: readonly HeldLease[], limits: CallLimits): Promise<readonly true[]> {
    const [keys, claims] = [leases.map(({ key }) => key), leases.map(({ claim }) => claim)];
    const renewals = leases.flatMap(({ renewal }) => renewal ?? []);
    const renewal = renewals.length > 0 ? mergeRenewals(renewals) : {};
    const { affected } = await table.query(sql, { keys, claims, ...renewal }, limits);
    return affected === leases.length ? leases.map(() => true) : [];
  }

  return {
    runOne: async ({ key, claim, renewal }, limits) =>
      (await table.query(singleSql, { key, claim, ...renewal }, limits)).affected === 1,
    runAll: batchSql === undefined ? undefined : (leases, limits) => updateAll(batchSql, leases, limits),
    groupKey: ({ renewal }) => (renewal === undefined ? "" : renewalGroup(renewal)),
  };
}
