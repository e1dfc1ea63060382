import { LockConfigError } from "@dlock/core";
import type { SqlExecutor } from "../families/contract/sql-executor.js";
import { inTransactionFlag, mysqlTransactions } from "../families/mysql/transaction.js";
import { endCheckout, transactionOn } from "./connection-transaction.js";
import { executorConnections } from "./connections.js";

/** The members of a `mysql2/promise` connection or pool that dlock uses. */
export interface Mysql2Queryable {
  /** Runs a statement that has no parameters. */
  query(sql: string): Promise<readonly unknown[]>;
  /** Runs a prepared statement, so that the server binds the values. */
  execute(sql: string, values: never[]): Promise<readonly unknown[]>;
}

interface Mysql2Config {
  readonly clientFlags?: number | undefined;
}

/** Where a connection and a pool keep their settings. */
interface Mysql2Internals {
  readonly connection?: { readonly config: Mysql2Config };
  readonly pool?: { readonly config: { readonly connectionConfig: Mysql2Config } };
}

/** The protocol flag CLIENT_FOUND_ROWS, which makes an UPDATE count matched rows instead of changed rows. */
const foundRows = 2;

/** The server's reply to a statement that returns no rows. */
interface Mysql2Status {
  readonly serverStatus: number;
}

/** Wraps a `mysql2/promise` connection or pool for `lockInTransaction` and the row helpers. */
export function mysql2Executor(client: Mysql2Queryable): SqlExecutor {
  const accepted = "a connection or a pool of mysql2/promise. For the callback API, pass client.promise()";
  if (typeof client?.query !== "function" || "promise" in client) throw new LockConfigError("client", client, accepted);
  const { connection, pool } = client as Mysql2Internals;
  const { clientFlags = foundRows } = connection?.config ?? pool?.config.connectionConfig ?? {};
  if ((clientFlags & foundRows) === 0) {
    throw new LockConfigError(
      "client",
      "-FOUND_ROWS",
      "a connection that counts the rows an UPDATE matched, which is the default",
    );
  }
  let isOpen = connection !== undefined;
  const recordStatus = ({ serverStatus }: Mysql2Status) => {
    isOpen = (serverStatus & inTransactionFlag) !== 0;
    if (!isOpen && connection !== undefined) endCheckout(connection);
  };
  const checkTransaction = async () => {
    if (connection !== undefined) recordStatus((await client.query("DO 0"))[0] as Mysql2Status);
  };
  const executor: SqlExecutor = {
    dialect: "mysql",
    get transaction() {
      return isOpen ? transactionOn(connection, "mysql") : undefined;
    },
    checkTransaction,
    async run(sql, values) {
      // Let the server bind the values. Correct escaping on the client would depend on the server's sql_mode.
      const reply = await (values.length === 0 ? client.query(sql) : client.execute(sql, [...values] as never[]));
      // A deadlock or DDL may have ended the transaction. mysql2 hides the server status after a result set, so a
      // locking read needs an extra query.
      if (Array.isArray(reply[0]) && /\bFOR UPDATE\b/i.test(sql)) await checkTransaction();
      else if (connection !== undefined && !Array.isArray(reply[0])) recordStatus(reply[0] as Mysql2Status);
      return mysqlTransactions.parseResponse(reply);
    },
  };
  executorConnections.set(executor, connection ?? client);
  return executor;
}
