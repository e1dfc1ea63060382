import type { Strategy } from "./strategy.js";
import type { Codes } from "./failure-codes.js";
import type { SqlAnswer, SqlExecutor } from "./sql-executor.js";
import type { OwnLock } from "./statements/own-lock.js";

/** A transaction that may be over, with only what is used here. */
export interface DoubtfulTransaction {
  run(sql: string, values: readonly unknown[]): PromiseLike<unknown>;
  /** Stands for the transaction; default: this object. */
  readonly transaction?: object | undefined;
  /** Makes a savepoint and releases it, where `run` cannot do that. */
  savepoint?(): Promise<void>;
}

/** The rules of a database in which one transaction writes at a time. */
interface SoleWriter {
  /**
   * Makes a transaction the one that writes; `table` is quoted. Rejects when others write until `end` (monotonic ms), and with
   * `LockConfigError` when the transaction sees an older state, in which it may not write.
   */
  become(connection: unknown, table: string, end: number): Promise<void>;
  /** Returns a statement that finds who has a lease; its placeholder is the key. */
  findHolder(table: string): string;
}

/** The locks that transactions take on their own connections, without another one beside them. `table` is a name with its schema, quoted. */
interface OwnLocks {
  /** Finds the `name` of each schema that has a table `?`. */
  readonly tables: string;
  /** Returns the lock of a free lease. */
  lease(table: string, key: string): OwnLock;
  /** Returns the lock of a row that the strategy `for-update` locks; `gate` is its number. */
  row(table: string, key: string, gate: string): OwnLock;
  /** Returns the lock of a number. */
  number(number: string): OwnLock;
}

/** Several servers that accept writes, each of which knows only the locks of its own transactions. */
interface Nodes {
  /** Each finds a row with a `Value` other than 0 and ON if the server is one of several. */
  readonly find: readonly string[];
  /** An expression for the name of the server. */
  readonly name: string;
}

/** Statements around one that may wait for a row. */
interface RowWait {
  /** Finds a row if the transaction goes on when the wait was in vain. */
  readonly isHarmless: string;
  /** Lets statements of the session wait for two seconds at most. */
  readonly begin: string;
  readonly end: string;
  /** The wait was in vain. */
  readonly over: Codes;
  /** The condition of a lease that has ended. */
  readonly hasEnded: string;
}

/** All that dlock has to know about a family of databases to take a lock in a transaction of the application. */
export interface TransactionFamily {
  /** The strategies whose locks a transaction can take. */
  readonly strategies: readonly Strategy[];
  /** Returns the name of a schema. Throws `LockConfigError` for one that could not hold tables of dlock's. */
  checkSchema(schema: unknown): string;
  /** Returns a key as the tables have it. */
  stored(key: string): unknown;
  /** The empty text as it stands in a statement. */
  readonly empty: string;
  /** Returns a name as it stands in a statement. */
  quote(name: string): string;
  /** Returns the answer to a statement, by what the driver said. */
  answerOf(response: unknown): SqlAnswer;
  /** A statement that does nothing but show that the transaction lives. Left out where no server ends one that is idle. */
  readonly heartbeat?: string;
  /** Returns true for the error that the row changed after the transaction's snapshot. Mostly it is just not found. */
  isBehindSnapshot(error: unknown): boolean;
  readonly soleWriter?: SoleWriter;
  /** A statement that notifies those who wait when the transaction commits; its placeholders are the table and the key. */
  readonly notify?: string;
  /**
   * Some libraries go on with another connection, and no transaction, when theirs has ended: `set` marks the transaction, and fixes no snapshot; `find`
   * finds a row if it is still the same one. Left out where `isOpen` tells.
   */
  readonly mark?: { readonly set: string; readonly find: string };
  /** Resolves with false if the server has ended the transaction. Left out where only a client ends one. */
  isOpen?(trx: DoubtfulTransaction): Promise<boolean>;
  /**
   * Rejects with `LockConfigError` when the transaction may only read, or its role may not lock rows of the table. For servers where a
   * statement that is refused ends the transaction; elsewhere it ends the statement, and nothing is asked. Also when its session would write
   * the key in another way than others. The placeholders of `run` are `?`.
   */
  checkRights?(run: SqlExecutor["run"], schema: string, table: string, key: string): Promise<void>;
  /**
   * Left out: whoever locks a row keeps it until the transaction ends, also one that turns out not to be free, and whoever looks first goes on seeing
   * what he saw.
   */
  readonly own?: OwnLocks;
  readonly nodes?: Nodes;
  /** Left out where `own` locks wait. */
  readonly rowWait?: RowWait;
  /** Shows the isolation level, and fixes no snapshot. Left out where a transaction that has waited sees what the holder before it committed. */
  readonly isolation?: string;
  /** The server has rolled the transaction back, since it waited for itself. */
  readonly deadlock: Codes;
}
