import { isNestingAllowed } from "../nesting.js";
import { hasMethods, type Library } from "./library.js";
import { transactionMode } from "./transaction-mode.js";

/** A pool, a connection or a transaction. */
interface Slonik {
  query(query: object): Promise<unknown>;
  transaction(scope: (trx: Slonik) => Promise<void>): Promise<void>;
}

export const slonik: Library = {
  asDatabase(db, options) {
    if (!isSlonik(db)) return undefined;
    const mode = transactionMode(options);
    // Only a pool has `connect`. A transaction looks like a connection, so the server has to tell them apart.
    const mayNest = !("connect" in db);
    // PostgreSQL rejects an isolation level under a savepoint.
    const ignoresMode = mode === "" || (mayNest && isNestingAllowed());
    return {
      mayNest,
      begin: (scope) =>
        db.transaction(async (trx) => {
          if (!ignoresMode) await run(trx, `SET TRANSACTION ${mode}`);
          await scope(trx);
        }),
    };
  },

  asTransaction: (trx) =>
    isSlonik(trx) ? { isPostgres: true, statements: { run: (sql) => run(trx, sql) } } : undefined,
};

function isSlonik(value: object): value is Slonik {
  return hasMethods(value, "query", "transaction", "maybeOneFirst");
}

/** Slonik refuses SQL text, so this builds the object that its `sql` tag would. */
function run(trx: Slonik, sql: string): Promise<unknown> {
  return trx.query(Object.freeze({ type: Symbol.for("SLONIK_TOKEN_QUERY"), sql, values: [] }));
}
