import { strategyNames } from "../contract/strategy.js";
import type { TransactionFamily } from "../contract/transaction-family.js";
import { storedKey } from "../tables/stored-key.js";
import { hasCode } from "../transport/error-code.js";
import { galeraSize, singlePrimary } from "./cluster.js";
import { checkMysqlSchema, quoteWithBackticks } from "./names.js";
import { isInTransaction } from "./open-check.js";
import { now } from "./statements/leases.js";

/** In the protocol: the session is in a transaction. */
export const inTransaction = 1;

/** The server's answer to a statement that returns no rows. */
interface Outcome {
  readonly affectedRows: number;
  /** In the language of the server. */
  readonly info?: string | undefined;
  readonly serverStatus?: number | undefined;
}

/** Transactions of MySQL and MariaDB, which take the snapshot at the first plain read, not when they wait for a lock. */
export const mysqlTransactions: TransactionFamily = {
  strategies: strategyNames,
  checkSchema: checkMysqlSchema,
  // Bytes, whatever character set the connection has.
  stored: (key) => Buffer.from(storedKey(key)),
  // With EMPTY_STRING_IS_NULL, MariaDB takes '' for NULL.
  empty: "X''",
  quote: quoteWithBackticks,
  answerOf(response) {
    const [answer] = response as readonly [readonly unknown[] | Outcome];
    if (!("affectedRows" in answer)) return { rows: answer, affected: answer.length };
    const { affectedRows, info = "", serverStatus } = answer;
    // Some connections count only the rows that an UPDATE has changed.
    const affected = Number(/^Rows matched: (\d+)/.exec(info)?.[1] ?? affectedRows);
    return {
      rows: [],
      affected,
      isOpen: serverStatus === undefined ? undefined : (serverStatus & inTransaction) !== 0,
    };
  },
  // It returns rows: what is said of the transaction otherwise is not true before its first statement on a table.
  heartbeat: "SELECT 1",
  isBehindSnapshot: (error) => hasCode(error, [1020]),
  isOpen: isInTransaction,
  nodes: {
    find: [galeraSize, singlePrimary],
    name: "CONCAT(@@hostname, ':', @@port)",
  },
  rowWait: {
    isHarmless: "SELECT 1 AS harmless FROM DUAL WHERE @@GLOBAL.innodb_rollback_on_timeout = 0",
    begin: "SET @dlock_wait = @@SESSION.innodb_lock_wait_timeout, SESSION innodb_lock_wait_timeout = 2",
    end: "SET SESSION innodb_lock_wait_timeout = @dlock_wait",
    over: [1205],
    hasEnded: `expires <= ${now}`,
  },
  deadlock: [1213],
};
