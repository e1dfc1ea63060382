import { checkFields } from "@dlock/core/adapter";
import type { SqlExecutor } from "../../families/contract/sql-executor.js";
import { kyselyDialectOf, kyselyExecutor, type KyselyLike } from "../../executors/kysely.js";
import { hasMethods, type Library, type Scope } from "./library.js";
import { beginSavepoint, nestedDatabase } from "./savepoint.js";

interface Builder {
  setIsolationLevel(level: string): Builder;
  setAccessMode(mode: string): Builder;
  execute(scope: Scope): Promise<void>;
}

interface Kysely extends KyselyLike {
  transaction(): Builder;
  /** Only a transaction from `startTransaction` has these two. */
  readonly isCommitted?: boolean;
  readonly isRolledBack?: boolean;
}

export const kysely: Library = {
  asDatabase(db, options: { readonly isolationLevel?: string; readonly accessMode?: string } = {}) {
    if (!hasMethods<Kysely>(db, "transaction", "selectFrom", "withoutPlugins")) return undefined;
    if (db.isTransaction) return nestedDatabase(beginSavepoint(db, (sql) => statementsIn(db).run(sql, [])));
    checkFields("transaction", options, ["isolationLevel", "accessMode"]);
    let builder = db.transaction();
    if (options.isolationLevel !== undefined) builder = builder.setIsolationLevel(options.isolationLevel);
    if (options.accessMode !== undefined) builder = builder.setAccessMode(options.accessMode);
    return { begin: (scope) => builder.execute(scope) };
  },

  asTransaction(trx) {
    if (!hasMethods<Kysely>(trx, "executeQuery", "withoutPlugins")) return undefined;
    const isOpen = (): boolean => !trx.isCommitted && !trx.isRolledBack;
    const isPostgres = trx.isTransaction && kyselyDialectOf(trx) === "postgres";
    return { statements: statementsIn(trx), isPostgres, isOpen: trx.isCommitted === undefined ? undefined : isOpen };
  },
};

/** The dialect is arbitrary, because `lockedTransaction` never reads it. */
function statementsIn(trx: Kysely): SqlExecutor {
  return kyselyExecutor(trx, "mysql");
}
