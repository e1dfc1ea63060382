import { hasMethods, type Library } from "./library.js";
import { nestedDatabase } from "./savepoint.js";
import { beginByWrapper, type TransactionWrapper } from "./wrapper.js";

/** Drizzle. Which options it reads depends on its driver, so they are watched like those of a wrapper. */
export const drizzle: Library = {
  asDatabase(db, options) {
    if (!hasMethods<TransactionWrapper>(db, "transaction", "$with", "select")) return undefined;
    if (typeof db.rollback === "function") return nestedDatabase((scope) => db.transaction(scope));
    return { begin: beginByWrapper(db, options) };
  },

  asTransaction: (trx) => ("nestedIndex" in trx ? { isSavepoint: Number(trx.nestedIndex) > 0 } : undefined),
};
