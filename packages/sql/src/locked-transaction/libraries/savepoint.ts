import { checkNestingAllowed } from "../nesting.js";
import type { Begin, Database } from "./library.js";

let savepointCount = 0;

/**
 * Describes a `database` argument that is an open transaction, in which `begin` creates a savepoint. Throws
 * `LockConfigError` unless a test suite has allowed that.
 */
export function nestedDatabase(begin: Begin): Database {
  checkNestingAllowed();
  return { begin };
}

/** Creates savepoints in `trx`, for a library that has no method for them. */
export function beginSavepoint(trx: object, run: (sql: string) => PromiseLike<unknown>): Begin {
  return async (scope) => {
    savepointCount += 1;
    const name = `dlock_${savepointCount}`;
    // The savepoint is never released, because that would also destroy those of concurrent calls.
    await run(`SAVEPOINT ${name}`);
    try {
      await scope(trx);
    } catch (error) {
      await run(`ROLLBACK TO SAVEPOINT ${name}`);
      throw error;
    }
  };
}
