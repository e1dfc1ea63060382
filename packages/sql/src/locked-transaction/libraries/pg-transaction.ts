import type { EventEmitter } from "node:events";
import { checkCommittable, endedByTaskError } from "../commit-check.js";
import type { PooledConnection, Transaction } from "./library.js";
import type { Undone } from "./pooled-transaction.js";

/** The members of a `pg` client that dlock uses. */
export interface PgConnection extends PooledConnection, Pick<EventEmitter, "on" | "off"> {
  /** pg-native lacks this member, and a generated mock has a function in its place. */
  readonly connection?: Partial<EventEmitter>;
  /** False while a statement is running. */
  readonly readyForQuery?: unknown;
}

/**
 * Follows a transaction by the status in each reply of PostgreSQL: `I` outside a transaction, `T` inside one, and `E`
 * after a failed statement. Only recent versions of pg have `getTransactionStatus`, which also forgets earlier replies.
 */
export class PgTransaction {
  readonly #client: PgConnection;
  /** Undefined if the client does not show its replies. */
  #status: string | undefined;
  #hasEnded = false;
  #isBroken = false;

  constructor(client: PgConnection) {
    this.#client = client;
    // Without this listener, losing an idle connection would also be an uncaught exception.
    client.on("error", this.#onError);
    client.connection?.on?.("readyForQuery", this.#onReply);
  }

  readonly #onError = (): void => {
    this.#isBroken = true;
  };

  readonly #onReply = ({ status }: { readonly status: string }): void => {
    this.#status = status;
    this.#hasEnded ||= status === "I";
  };

  async begin(mode: string): Promise<void> {
    await this.#client.query(`BEGIN ${mode}`);
    // The statements of the pool's `connect` listeners may have been answered just before.
    this.#hasEnded = false;
  }

  asTransaction(): Transaction {
    return { checkCommittable: (key) => this.#checkCommittable(key) };
  }

  async #checkCommittable(key: string): Promise<void> {
    const client = this.#client;
    const isCommittable = this.#status === "T" && client.readyForQuery === true && !this.#isBroken;
    // A probe waits for the statements that are still running, and its error says what is wrong.
    const probe = { statements: { run: (sql: string) => client.query(sql) }, isPostgres: this.#status === undefined };
    try {
      if (!isCommittable && !this.#hasEnded) await checkCommittable(probe, key);
    } catch (error) {
      if (!this.#hasEnded) throw error;
    }
    if (this.#hasEnded) throw endedByTaskError(key);
  }

  async rollBack(): Promise<Undone> {
    await this.#client.query("ROLLBACK");
    return (this.#status ?? "I") === "I" ? "transaction" : "savepoint";
  }

  stopListening(): void {
    this.#client.off("error", this.#onError);
    this.#client.connection?.off?.("readyForQuery", this.#onReply);
  }
}
