import { hasMethods, type Library, type Scope } from "./library.js";
import { nestedDatabase } from "./savepoint.js";
import { transactionMode } from "./transaction-mode.js";

interface Sql {
  begin(mode: string, scope: Scope): Promise<void>;
}

interface TransactionSql {
  savepoint(scope: Scope): Promise<void>;
}

export const postgresJs: Library = {
  asDatabase(sql, options) {
    if (hasMethods<TransactionSql>(sql, "savepoint", "unsafe")) return nestedDatabase((scope) => sql.savepoint(scope));
    if (!hasMethods<Sql>(sql, "begin", "unsafe")) return undefined;
    const mode = transactionMode(options);
    // postgres.js strips the commas from the mode, which is fine because PostgreSQL does not need them.
    return { begin: (scope) => sql.begin(mode, scope) };
  },

  asTransaction: (sql) => (hasMethods(sql, "savepoint", "unsafe") ? { isPostgres: true } : undefined),
};
