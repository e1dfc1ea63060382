import type { LockRowStatements } from "../../families/contract/statements/lock-rows.js";
import { textOf } from "../../families/tables/stored-key.js";
import { Sweep, sweepBatchSize } from "../leases/sweep.js";
import { defaultDeadline, type TokenTable } from "./token-table.js";

/** A scan reads the whole table of lock rows, and normally finds nothing. */
const locksPerScan = 512;

/**
 * Makes the sweep of the token table delete the lock rows of the same keys. Returns a sweep that scans for the rows that
 * this misses, such as those of a batch in which some key was in use.
 */
export function sweepLockRows(tokens: TokenTable, statements: LockRowStatements): Sweep {
  const { table } = tokens.leases;
  const deleteKeys = async (keys: readonly string[]): Promise<number> =>
    (await table.querySweep(statements.remove, { keys })).affected;
  const findIdle = (maxRows: number) => tokens.query(`${statements.idle} LIMIT ${maxRows}`, {}, defaultDeadline());
  const sweep = new Sweep(locksPerScan, {
    async deleteBatch(listedKeys) {
      const keys = listedKeys ?? (await findIdle(sweepBatchSize)).rows.map(({ key }) => textOf(key));
      return keys.length === 0 ? 0 : deleteKeys(keys);
    },
    findOld: findIdle,
  });
  table.sweepAlso({ sweep, deleteKeys });
  return sweep;
}
