import type { UncertainTransaction } from "../contract/transaction-family.js";
import { firstRow } from "../transport/first-row.js";
import { codeOf, driverErrorOf } from "../transport/error-code.js";

/**
 * On MariaDB, this returns a row only inside a transaction. MySQL has no `@@in_transaction`, so it always returns a
 * row, with an extra `is_mysql` column.
 */
const transactionProbe = "SELECT 1 AS open /*!80000 , 1 AS is_mysql */ FROM DUAL /*M! WHERE @@in_transaction = 1 */";
/**
 * The error for releasing a savepoint that does not exist. In autocommit mode, a savepoint that is created outside a
 * transaction disappears as soon as its statement ends.
 */
const savepointNotFound = 1305;

/** Serializes the checks of each transaction, because overlapping checks would release each other's savepoints. */
const checks = new WeakMap<object, Promise<unknown>>();

/** Resolves with false if a MySQL or MariaDB connection has no open transaction. */
export async function isInTransaction(trx: UncertainTransaction): Promise<boolean> {
  const row = firstRow(await trx.run(transactionProbe, []));
  return row !== undefined && (!("is_mysql" in row) || keepsSavepoints(trx));
}

/**
 * Uses a savepoint to detect whether a MySQL connection has an open transaction. Also resolves with true if the check
 * is inconclusive: some libraries prepare every statement, and MySQL cannot prepare savepoint statements.
 */
export function keepsSavepoints(trx: UncertainTransaction): Promise<boolean> {
  const check = async () => {
    try {
      if (trx.savepoint !== undefined) {
        await trx.savepoint();
      } else {
        await trx.run("SAVEPOINT dlock_open", []);
        await trx.run("RELEASE SAVEPOINT dlock_open", []);
      }
      return true;
    } catch (error) {
      return codeOf(driverErrorOf(error)) !== savepointNotFound;
    }
  };
  const { transaction: outermost = trx } = trx;
  const checked = (checks.get(outermost) ?? Promise.resolve()).then(check);
  checks.set(outermost, checked);
  return checked;
}
