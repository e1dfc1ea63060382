import type { Begin } from "./scoped-transaction.js";

interface PooledConnection {
  query(sql: string): Promise<unknown>;
}

/** The members of a `pg` pool that dlock uses. */
export interface PgTransactionPool {
  connect(): Promise<
    PooledConnection & {
      on(event: "error", listener: () => void): unknown;
      off(event: "error", listener: () => void): unknown;
      release(destroy: boolean): void;
    }
  >;
}

/** The members of a `mysql2/promise` or `mariadb` pool that dlock uses. */
export interface MysqlTransactionPool {
  getConnection(): Promise<PooledConnection & { release(): unknown; destroy(): void }>;
}

/**
 * Without an error listener, losing an idle connection would be an uncaught exception. The next statement reports the
 * failure.
 */
const ignoreError = (): void => {};

/** Runs transactions on a `pg` pool. `mode` comes from `transactionMode`. */
export function beginOnPg(pool: PgTransactionPool, mode: string): Begin<unknown> {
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
export function beginOnMysql(pool: MysqlTransactionPool, mode: string): Begin<unknown> {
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
