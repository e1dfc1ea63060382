import type { Begin } from "./scoped-transaction.js";

interface PooledConnection {
  query(sql: string): Promise<unknown>;
}

/** A pool of `pg`, with only what is used here. */
export interface PgTransactionPool {
  connect(): Promise<
    PooledConnection & {
      on(event: "error", listener: () => void): unknown;
      off(event: "error", listener: () => void): unknown;
      release(destroy: boolean): void;
    }
  >;
}

/** A pool of `mysql2/promise` or `mariadb`, with only what is used here. */
export interface MysqlTransactionPool {
  getConnection(): Promise<PooledConnection & { release(): unknown; destroy(): void }>;
}

/** The loss of a connection on which nothing runs would be an uncaught error. The next statement fails with it. */
const tolerate = (): void => {};

/** Runs transactions on a pool of `pg`. `mode` is as `transactionMode` returns it. */
export function beginOnPg(pool: PgTransactionPool, mode: string): Begin<unknown> {
  return async (scope) => {
    const client = await pool.connect();
    client.on("error", tolerate);
    await transact(client, [`BEGIN ${mode}`], scope, (isClean) => {
      if (isClean) client.off("error", tolerate);
      client.release(!isClean);
    });
  };
}

/** Runs transactions on a pool of `mysql2/promise` or `mariadb`. `mode` is as `transactionMode` returns it. */
export function beginOnMysql(pool: MysqlTransactionPool, mode: string): Begin<unknown> {
  const begin = mode === "" ? ["START TRANSACTION"] : [`SET TRANSACTION ${mode}`, "START TRANSACTION"];
  return async (scope) => {
    const connection = await pool.getConnection();
    await transact(connection, begin, scope, (isClean) => (isClean ? connection.release() : connection.destroy()));
  };
}

/** `giveBack` gets false for a connection that may still be in the transaction, and so must not return to the pool. */
async function transact(
  connection: PooledConnection,
  begin: readonly string[],
  scope: (trx: unknown) => Promise<void>,
  giveBack: (isClean: boolean) => unknown,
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
    await giveBack(isClean);
  }
}
