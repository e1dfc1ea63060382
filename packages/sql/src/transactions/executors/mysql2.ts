import { LockConfigError } from "@dlock/core";
import type { SqlExecutor } from "../../families/contract/sql-executor.js";
import { inTransaction, mysqlTransactions } from "../../families/mysql/transaction.js";

/** A connection or a pool of `mysql2/promise`, with only what is used here. */
export interface Mysql2Queryable {
  query(sql: string): Promise<readonly unknown[]>;
  execute(sql: string, values: never[]): Promise<readonly unknown[]>;
}

interface Mysql2Config {
  readonly clientFlags?: number | undefined;
}

/** The settings of a connection and of a pool. */
interface Mysql2Internals {
  readonly connection?: { readonly config: Mysql2Config };
  readonly pool?: { readonly config: { readonly connectionConfig: Mysql2Config } };
}

/** In the protocol: an UPDATE counts the rows that it matched. */
const foundRows = 2;

/** The server's answer to a statement that returns no rows. */
interface Mysql2Status {
  readonly serverStatus: number;
}

/**
 * Returns an executor on a connection of `mysql2/promise` or on a pool. On a connection: to be made once in each transaction, since nothing
 * tells when one ends and the next one begins.
 */
export function mysql2Executor(client: Mysql2Queryable): SqlExecutor {
  const accepted = "a connection or a pool of mysql2/promise, for others client.promise()";
  if (typeof client?.query !== "function" || "promise" in client) throw new LockConfigError("client", client, accepted);
  const { connection, pool } = client as Mysql2Internals;
  const { clientFlags = foundRows } = connection?.config ?? pool?.config.connectionConfig ?? {};
  if ((clientFlags & foundRows) === 0) {
    throw new LockConfigError(
      "client",
      "-FOUND_ROWS",
      "a connection that counts the rows an UPDATE matched, as by default",
    );
  }
  let transaction = connection && {};
  const see = ({ serverStatus }: Mysql2Status) => {
    transaction = (serverStatus & inTransaction) === 0 ? undefined : (transaction ?? {});
  };
  const checkTransaction = async () => {
    if (connection !== undefined) see((await client.query("DO 0"))[0] as Mysql2Status);
  };
  return {
    dialect: "mysql",
    get transaction() {
      return transaction;
    },
    checkTransaction,
    async run(sql, values) {
      // The server binds: to escape values here would depend on its sql_mode.
      const answer = await (values.length === 0 ? client.query(sql) : client.execute(sql, [...values] as never[]));
      // A deadlock or DDL may have ended the transaction before. After rows, mysql2 keeps to itself what the server says of that.
      if (/\bFOR UPDATE\b/i.test(sql)) await checkTransaction();
      else if (connection !== undefined && !Array.isArray(answer[0])) see(answer[0] as Mysql2Status);
      return mysqlTransactions.answerOf(answer);
    },
  };
}
