import { checkFields } from "@dlock/core/adapter";
import { asKnexTransaction } from "./knex.js";
import { hasMethods, type Library } from "./library.js";
import { nestedDatabase } from "./savepoint.js";
import type { TransactionWrapper } from "./wrapper.js";

/** Lucid, the ORM of AdonisJS. Its `query` method starts a query builder, so dlock uses the knex transaction inside. */
export const lucid: Library = {
  asDatabase(db, options) {
    if (!hasMethods<TransactionWrapper>(db, "transaction", "knexRawQuery")) return undefined;
    if (db.isTransaction) return nestedDatabase((scope) => db.transaction(scope));
    checkFields("transaction", options ?? {}, ["isolationLevel"]);
    return { begin: (scope) => db.transaction(scope, options) };
  },

  asTransaction: (trx) => ("knexClient" in trx ? asKnexTransaction(Object(trx.knexClient) as object) : undefined),
};
