import type { DoubtfulTransaction } from "../contract/transaction-family.js";
import { firstRow } from "../transport/first-row.js";
import { codeOf, driverErrorOf } from "../transport/error-code.js";

/** MariaDB returns no row outside of a transaction. MySQL has no such variable, and returns a second column. */
const question = "SELECT 1 AS open /*!80000 , 1 AS is_mysql */ FROM DUAL /*M! WHERE @@in_transaction = 1 */";
/** Outside of a transaction, a savepoint is gone when its statement ends, unless the session has no autocommit. */
const noSavepoint = 1305;

/** Savepoints that overlap would end each other: so these checks of one transaction follow one another. */
const checks = new WeakMap<object, Promise<unknown>>();

/** Resolves with false if no transaction is open on a connection to MySQL or MariaDB. */
export async function isInTransaction(trx: DoubtfulTransaction): Promise<boolean> {
  const row = firstRow(await trx.run(question, []));
  return row !== undefined && (!("is_mysql" in row) || keepsSavepoints(trx));
}

/**
 * Resolves with false if no transaction is open on a connection to MySQL. Resolves with true if nobody can tell: MySQL prepares no such statements, but some
 * libraries prepare all.
 */
export function keepsSavepoints(trx: DoubtfulTransaction): Promise<boolean> {
  const check = async () => {
    try {
      if (trx.savepoint !== undefined) await trx.savepoint();
      else for (const act of ["SAVEPOINT", "RELEASE SAVEPOINT"]) await trx.run(`${act} dlock_open`, []);
      return true;
    } catch (error) {
      return codeOf(driverErrorOf(error)) !== noSavepoint;
    }
  };
  const { transaction: outermost = trx } = trx;
  const checked = (checks.get(outermost) ?? Promise.resolve()).then(check);
  checks.set(outermost, checked);
  return checked;
}
