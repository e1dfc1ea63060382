import type { CallLimits } from "../../families/contract/database.js";
import type { BatchOperation } from "./lease-batch.js";
import type { PreparedTable } from "./prepared-table.js";

/** A request to make all later tokens of a key exceed `floor`. */
export interface TokenFloor {
  /** The key in its stored form. */
  readonly key: string;
  readonly claim: string;
  readonly floor: string;
}

/**
 * Creates the operation that raises versions. Its result is true if it updated the key's row. In a migration or a
 * quorum, core raises the version after nearly every attempt. Attempts are batched, so raises must be too, or they
 * would fall behind.
 */
export function raiseOperation(
  table: PreparedTable,
  singleSql: string,
  batchSql: string | undefined,
): BatchOperation<TokenFloor, boolean> {
  async function raiseAll(
    sql: string,
    floors: readonly TokenFloor[],
    limits: CallLimits,
  ): Promise<readonly (true | undefined)[]> {
    const numbered = floors.map((floor, item) => ({ ...floor, item }));
    const { rows } = await table.query(sql, { floors: JSON.stringify(numbered) }, limits);
    const raised = new Set(rows.map(({ item }) => Number(item)));
    return numbered.map(({ item }) => raised.has(item) || undefined);
  }

  return {
    runOne: async (floor, limits) => (await table.query(singleSql, { ...floor }, limits)).affected > 0,
    runAll: batchSql === undefined ? undefined : (floors, limits) => raiseAll(batchSql, floors, limits),
  };
}
