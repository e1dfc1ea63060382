import { LockConfigError } from "@dlock/core";
import { isNestingAllowed, nestingRemedy } from "../nesting.js";
import { type Begin, hasMethods, type Library } from "./library.js";
import { beginSavepoint } from "./savepoint.js";
import { transactionMode } from "./transaction-mode.js";

interface PooledConnection {
  query(sql: string): Promise<unknown>;
}

/** The members of a `pg` pool that dlock uses. */
interface PgTransactionPool {
  connect(): Promise<
    PooledConnection & {
      on(event: "error", listener: () => void): unknown;
      off(event: "error", listener: () => void): unknown;
      release(destroy: boolean): void;
    }
  >;
}

/** The members of a `mysql2/promise` or `mariadb` pool that dlock uses. */
interface MysqlTransactionPool {
  getConnection(): Promise<PooledConnection & { release(): unknown; destroy(): void }>;
}

/** The plain drivers: pg, mysql2 and mariadb. */
export const drivers: Library = {
  asDatabase(db, options) {
    if ("totalCount" in db && hasMethods<PgTransactionPool>(db, "connect")) {
      return { begin: beginOnPg(db, transactionMode(options)) };
    }
    // Exclude callback pools: in mysql2 they have `promise`, and in mariadb their `getConnection` takes a parameter.
    if ("promise" in db) return undefined;
    if (hasMethods<MysqlTransactionPool>(db, "getConnection", "query") && db.getConnection.length === 0) {
      return { begin: beginOnMysql(db, transactionMode(options)) };
    }
    if (!isConnection(db)) return undefined;
    if (isNestingAllowed()) return { begin: beginSavepoint(db, (sql) => db.query(sql)) };
    const message = `lockedTransaction needs a pool, not a single connection, which may be inside an open transaction. ${nestingRemedy}`;
    throw new LockConfigError({ field: "database", value: "a connection", accepted: "a pool", message });
  },
};

function isConnection(value: object): value is PooledConnection {
  return hasMethods(value, "query", "escapeIdentifier") || hasMethods(value, "query", "rollback");
}

/**
 * Without an error listener, losing an idle connection would be an uncaught exception. The next statement reports the
 * failure.
 */
const ignoreError = (): void => {};

/** Runs transactions on a `pg` pool. `mode` comes from `transactionMode`. */
function beginOnPg(pool: PgTransactionPool, mode: string): Begin {
  return async (scope) => {
    const client = await pool.connect();
    client.on("error", ignoreError);
    await transact(client, [`BEGIN ${mode}`], scope, (isClean) => {
      if (isClean) client.off("error", ignoreError);
      client.release(!isClean);
    });
  };
}

/** Runs transactions on a `mysql2/promise` or `mariadb` pool. `mode` comes from `transactionMode`. */
function beginOnMysql(pool: MysqlTransactionPool, mode: string): Begin {
  const begin = mode === "" ? ["START TRANSACTION"] : [`SET TRANSACTION ${mode}`, "START TRANSACTION"];
  return async (scope) => {
    const connection = await pool.getConnection();
    await transact(connection, begin, scope, (isClean) => (isClean ? connection.release() : connection.destroy()));
  };
}

/** `release` receives false if the connection may still be in the transaction, and so must not return to the pool. */
async function transact(
  connection: PooledConnection,
  begin: readonly string[],
  scope: (trx: unknown) => Promise<void>,
  release: (isClean: boolean) => unknown,
): Promise<void> {
  let isClean = true;
  try {
    for (const sql of begin) await connection.query(sql);
    await scope(connection);
    await connection.query("COMMIT");
  } catch (error) {
    isClean = await connection.query("ROLLBACK").then(
      () => true,
      () => false,
    );
    throw error;
  } finally {
    await release(isClean);
  }
}
