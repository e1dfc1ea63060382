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
  /**
   * True if a batch may have updated this lease without saying so. If the statement is then repeated for this lease
   * alone and finds none, that does not prove that the lease was lost.
   */
  mayBeUpdatedByBatch?: boolean;
}

/** Creates the operation that renews or releases leases. Its result is true if it updated the claim's lease. */
export function updateOperation(
  table: PreparedTable,
  singleSql: string,
  batchSql?: string,
): BatchOperation<HeldLease, boolean> {
  /**
   * Resolves with true for each lease that the batch is known to have updated. If it missed any, the row count does not
   * say which, so only the leases that the statement returns are known. `LeaseBatch` repeats the others singly.
   */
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
