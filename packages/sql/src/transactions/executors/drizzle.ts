import { LockConfigError } from "@dlock/core";
import type { SqlExecutor } from "../../families/contract/sql-executor.js";
import { families } from "../../client/families.js";
import { driverErrorOf } from "../../families/transport/error-code.js";

/** A database of Drizzle or a transaction of it, with only what is used here. */
export interface DrizzleLike<Sql> {
  execute(query: Sql): PromiseLike<unknown>;
  /** Only a transaction has it. */
  rollback?(): never;
}

/** The tag `sql` of `drizzle-orm`, with only what is used here. */
export interface DrizzleSql<Sql> {
  (strings: TemplateStringsArray, ...values: unknown[]): Sql;
  param(value: unknown): unknown;
}

/** Quoted text, or a placeholder between what is before and after it. PostgreSQL has operators with a question mark. */
const placeholders = {
  postgres: /("(?:[^"]|"")*"|'(?:[^']|'')*')|\$\d+/g,
  mysql: /("(?:[^"]|"")*"|`(?:[^`]|``)*`|'(?:[^']|'')*')|\?/g,
} as const;

/** Returns a value as Drizzle's columns for times write it: a driver would use the time zone of the process. */
function written(value: unknown, dialect: SqlExecutor["dialect"]): unknown {
  if (!(value instanceof Date)) return value;
  const time = value.toISOString();
  return dialect === "postgres" ? time : time.slice(0, -1).replace("T", " ");
}

/** Returns an executor on a database of Drizzle or on a transaction of it. `sql` is the tag of `drizzle-orm`. */
export function drizzleExecutor<Sql>(
  db: DrizzleLike<Sql>,
  sql: DrizzleSql<Sql>,
  dialect: SqlExecutor["dialect"],
): SqlExecutor {
  if (typeof db?.execute !== "function") {
    throw new LockConfigError("db", db, "a database of Drizzle or a transaction of it");
  }
  if (typeof sql !== "function") throw new LockConfigError("sql", sql, "the tag sql of drizzle-orm");
  return {
    dialect,
    transaction: "rollback" in db ? db : undefined,
    async run(text, values) {
      const parts = text.replaceAll(placeholders[dialect], (found, quoted?: string) => quoted ?? "\0").split("\0");
      // As parameters, since Drizzle would make several of a list.
      const query = sql(
        Object.assign(parts, { raw: parts }),
        ...values.map((value) => sql.param(written(value, dialect))),
      );
      try {
        return families[dialect].transactions.answerOf(await db.execute(query));
      } catch (error) {
        throw driverErrorOf(error);
      }
    },
  };
}
