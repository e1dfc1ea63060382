import { LockConfigError } from "@dlock/core";
import type { SqlExecutor } from "../../families/contract/sql-executor.js";
import { postgresTransactions } from "../../families/postgres/transaction.js";
import { isNative } from "../../client/pool-source.js";

/** A client or a pool of `pg`, with only what is used here. */
export interface PgQueryable {
  query(
    sql: string,
    values?: unknown[],
  ): Promise<{ readonly rows: readonly unknown[]; readonly rowCount: number | null }>;
}

/** The members of a client that a pool does not have. */
interface PgSession {
  readonly connection?: PgConnection;
  /** An older pg has not got it. */
  getTransactionStatus?(): string | null;
  on?(event: "error", listener: () => void): unknown;
  off?(event: "error", listener: () => void): unknown;
}

/** Undocumented. Seen in pg 8.2.0 to 8.23.1. */
interface PgConnection {
  on(event: "readyForQuery", listener: (message: { readonly status: string }) => void): unknown;
}

/** One transaction, and when it ends. */
interface Transaction {
  readonly ended: Promise<void>;
  readonly end: () => void;
}

/** The loss of a connection on which nothing runs, as while a lock is waited for, would be an uncaught error. The next statement fails with it. */
const tolerate = (): void => {};

/** Knows which transaction a client is in: the server says after each statement whether there is one. */
class TransactionTracker {
  readonly #client: PgSession;
  /** `undefined`: there is none. */
  current: Transaction | undefined;
  /** False until the server has told. */
  isKnown: boolean;

  constructor(client: PgSession, connection: PgConnection) {
    this.#client = client;
    const known = client.getTransactionStatus?.() ?? undefined;
    this.isKnown = known !== undefined;
    this.#see(known ?? "T");
    connection.on("readyForQuery", ({ status }) => {
      this.isKnown = true;
      this.#see(status);
    });
  }

  /** `I`: idle; `T` and `E`: in a transaction. */
  #see(status: string): void {
    if (status === "I") {
      this.#client.off?.("error", tolerate);
      this.current?.end();
      this.current = undefined;
    } else if (this.current === undefined) {
      this.#client.on?.("error", tolerate);
      this.current = begun();
    }
  }
}

function begun(): Transaction {
  let end = () => {};
  const ended = new Promise<void>((resolve) => (end = resolve));
  return { ended, end };
}

const trackers = new WeakMap<object, TransactionTracker>();

/** Returns an executor on a client of `pg`, in whatever transaction that client is, or on a pool. */
export function pgExecutor(client: PgQueryable): SqlExecutor {
  if (typeof client?.query !== "function") throw new LockConfigError("client", client, "a client or a pool of pg");
  if (isNative(client)) {
    throw new LockConfigError("client", "a client of pg.native", "a JavaScript client, new pg.Client()");
  }
  const { connection } = client as PgSession;
  if (connection !== undefined && !trackers.has(client)) {
    trackers.set(client, new TransactionTracker(client as PgSession, connection));
  }
  const tracker = trackers.get(client);
  return {
    dialect: "postgres",
    get transaction() {
      return tracker?.current;
    },
    get ended() {
      return tracker?.current?.ended;
    },
    async checkTransaction() {
      if (tracker?.isKnown === false) await client.query("SELECT 1");
    },
    run: async (sql, values) => postgresTransactions.answerOf(await client.query(sql, [...values])),
  };
}
