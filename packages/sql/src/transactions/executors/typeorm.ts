import { LockConfigError } from "@dlock/core";
import type { SqlExecutor } from "../../families/contract/sql-executor.js";
import { mysqlTransactions } from "../../families/mysql/transaction.js";

/** An entity manager of TypeORM, with only what is used here. */
export interface TypeormLike {
  query(sql: string, values?: unknown[]): Promise<unknown>;
  readonly queryRunner?: { readonly isTransactionActive: boolean } | undefined;
}

/** Returns an executor on the entity manager of a transaction of TypeORM, or on that of a data source. */
export function typeormExecutor(manager: TypeormLike, dialect: SqlExecutor["dialect"]): SqlExecutor {
  if (typeof manager?.query !== "function") {
    throw new LockConfigError("manager", manager, "dataSource.manager, or the manager of a transaction");
  }
  const { queryRunner } = manager;
  return {
    dialect,
    get transaction() {
      return queryRunner?.isTransactionActive ? queryRunner : undefined;
    },
    async run(sql, values) {
      const answer = await manager.query(sql, [...values]);
      if (!Array.isArray(answer)) return mysqlTransactions.answerOf([answer]);
      const rows = answer as readonly unknown[];
      // On PostgreSQL, TypeORM adds the count only to these.
      return /^UPDATE\b/i.test(sql) ? { rows: [], affected: Number(rows[1]) } : { rows, affected: rows.length };
    },
  };
}
