import type { CallLimits } from "../../families/contract/database.js";
import type { RenewalBindings } from "../../families/contract/statements/leases.js";
import { textOf } from "../../families/tables/stored-key.js";
import { revokedId } from "./hold-table.js";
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
  /** If this is true, a single statement that follows the batch and finds no lease proves nothing. */
  mayBeUpdatedByBatch?: boolean;
}

/** Creates the operation that renews or releases leases. Its result is true if it updated the claim's lease. */
export function updateOperation(
  table: PreparedTable,
  singleSql: string,
  batchSql?: string,
): BatchOperation<HeldLease, boolean> {
  /** If any lease was not updated, only those that the statement returns have a result. A row count names none. */
  async function updateAll(
    sql: string,
    leases: readonly HeldLease[],
    limits: CallLimits,
  ): Promise<readonly (true | undefined)[]> {
    const [keys, claims] = [leases.map(({ key }) => key), leases.map(({ claim }) => claim)];
    const renewals = leases.flatMap(({ renewal }) => renewal ?? []);
    const renewal = renewals.length > 0 ? mergeRenewals(renewals) : {};
    for (const lease of leases) lease.mayBeUpdatedByBatch = true;
    const { affected, rows } = await table.query(sql, { keys, claims, ...renewal }, limits);
    if (affected === leases.length) return leases.map(() => true);
    const returned = new Set(rows.map((row) => textOf(row["released"] ?? "")));
    if (claims.filter((claim) => returned.has(claim)).length !== affected) return [];
    for (const lease of leases) lease.mayBeUpdatedByBatch = returned.has(lease.claim);
    return claims.map((claim) => returned.has(claim) || undefined);
  }

  return {
    runOne: async ({ key, claim, renewal }, limits) =>
      (await table.query(singleSql, { key, claim, revoked: revokedId(claim), ...renewal }, limits)).affected === 1,
    runAll: batchSql === undefined ? undefined : (leases, limits) => updateAll(batchSql, leases, limits),
    groupKey: ({ renewal }) => (renewal === undefined ? "" : renewalGroup(renewal)),
  };
}
