import { type CommitProgress, intercept } from "./commit-hooks.js";
import { hasMethods, type Library, type Scope } from "./library.js";
import { nestedDatabase } from "./savepoint.js";

interface Sequelize {
  transaction(scope: Scope): Promise<void>;
  transaction(options: object, scope: Scope): Promise<void>;
  getDialect?(): string;
  query(sql: string, options: object): PromiseLike<unknown>;
}

interface SequelizeTransaction {
  readonly sequelize: Sequelize;
  readonly parent?: unknown;
  readonly finished?: string;
  readonly forceCleanup?: unknown;
}

export const sequelize: Library = {
  asDatabase(db, options) {
    if (isTransaction(db)) return nestedDatabase((scope) => db.sequelize.transaction({ transaction: db }, scope));
    if (!hasMethods<Sequelize>(db, "transaction", "getQueryInterface")) return undefined;
    return { begin: (scope) => (options ? db.transaction(options, scope) : db.transaction(scope)) };
  },

  asTransaction(trx) {
    if (!isTransaction(trx)) return undefined;
    return {
      statements: { run: (sql) => trx.sequelize.query(sql, { transaction: trx }) },
      isPostgres: trx.sequelize.getDialect?.() === "postgres",
      isSavepoint: Boolean(trx.parent),
      isOpen: () => !trx.finished,
      watchCommit: () => watchCommit(trx),
    };
  },
};

function isTransaction(value: object): value is SequelizeTransaction {
  return "sequelize" in value && hasMethods(value, "afterCommit");
}

/**
 * Sequelize runs `afterCommit` hooks even after a failed COMMIT, but in that case it calls `forceCleanup` instead of
 * `cleanup`. Versions without `forceCleanup` do not tell the two cases apart.
 */
function watchCommit(trx: SequelizeTransaction): CommitProgress {
  let isClean = false;
  const stop = intercept(trx, "cleanup", (cleanup) => {
    isClean = trx.forceCleanup !== undefined;
    return cleanup();
  });
  return { state: () => (isClean && trx.finished === "commit" ? "committed" : "unknown"), stop };
}
