import { LockBackendError, LockConfigError } from "@dlock/core";
import type { KnexClient } from "../families/contract/knex-client.js";
import { isExecutor, type SqlAnswer, type SqlExecutor } from "../families/contract/sql-executor.js";
import type { ServerFamily } from "../families/contract/server-family.js";
import type { TransactionFamily } from "../families/contract/transaction-family.js";
import type { ServerProvider } from "../lock/sql-provider.js";
import { familyOfDialect, serverFamilyOf } from "../client/families.js";
import { knexSource, type ServerSource, type TransactionPool } from "../client/server-source.js";
import { serverFailure } from "../client/server-failure.js";
import { sqliteTransactions } from "../families/sqlite/transaction.js";
import { numbered } from "../families/tables/placeholders.js";
import { hasCode } from "../families/transport/error-code.js";
import { type ApplicationTransaction, knexExecutor, noTransaction } from "./executors/knex.js";

/** Runs statements in a transaction of the application's, and knows how to connect beside it. */
export class TransactionRunner {
  readonly family: TransactionFamily;
  /** `undefined`: an SQLite file. */
  readonly server: ServerFamily | undefined;
  /** Identifies the transaction; a savepoint has that of the transaction around it. */
  readonly outermost: object;
  /** Settles when the transaction was committed or rolled back, for a savepoint that around it; `undefined`: nobody tells. */
  readonly ended: Promise<unknown> | undefined;
  readonly #executor: Omit<SqlExecutor, "dialect">;
  readonly #client: KnexClient | undefined;
  /** What the last statement said of that; `undefined`: nothing. */
  #isOpen: boolean | undefined;
  /** Settles when the transaction is marked; `undefined`: nothing was sent. */
  #marked: Promise<unknown> | undefined;
  /** True: the server has rolled the transaction back, since it waited for itself. */
  isDeadlocked = false;
  /** The provider that the caller handed in, if any. */
  readonly locks: ServerProvider | undefined;

  /** Throws `LockConfigError` unless `trx` is an open transaction on a known driver, and for a provider on another kind of database. */
  constructor(trx: ApplicationTransaction | SqlExecutor, locks?: ServerProvider) {
    const executor = isExecutor(trx) ? trx : knexExecutor(trx);
    this.#client = isExecutor(trx) ? undefined : (trx.client as KnexClient);
    this.server = isExecutor(trx)
      ? familyOfDialect("trx.dialect", trx.dialect)
      : serverFamilyOf(this.#client?.driverName);
    if (executor.transaction === undefined) throw noTransaction("no transaction");
    if (locks !== undefined && locks.source.family !== this.server) {
      throw new LockConfigError(
        "locks",
        `on ${locks.source.family.name}`,
        "a provider on the server of the transaction",
      );
    }
    this.family = this.server?.transactions ?? sqliteTransactions;
    this.outermost = executor.transaction;
    this.ended = executor.ended;
    this.#executor = executor;
    this.locks = locks;
  }

  /** The client of its knex. Throws `LockConfigError` where there is none: then the caller has to hand in a provider. */
  get client(): KnexClient {
    if (this.#client !== undefined) return this.#client;
    throw new LockConfigError("locks", undefined, "the provider of these locks, { locks: sqlProvider(pool) }");
  }

  /** An object that is the same for all transactions on one database. */
  get home(): object {
    return this.locks?.provider ?? this.client.config;
  }

  /** The pool that the connection of the transaction belongs to, as far as that is known. */
  get pool(): TransactionPool | undefined {
    const config = this.#client?.config;
    if (config === undefined) return this.locks?.source.pool;
    // The default of knex. Whoever waits has one of the connections.
    return { id: config, size: config.pool?.max ?? 10, isFull: () => true };
  }

  /** The server, for connections beside the transaction. */
  get source(): ServerSource {
    return this.locks?.source ?? knexSource({ client: this.client });
  }

  /** Returns the name of a table as it stands in a statement. */
  tableIn(schema: string, table: string): string {
    return `${this.family.quote(schema)}.${this.family.quote(table)}`;
  }

  /** Runs a statement, and resolves with how many rows it found or wrote. Placeholders are `?`. Rejects with an error of dlock. */
  async count(sql: string, bindings: readonly unknown[] = []): Promise<number> {
    return (await this.#run(sql, bindings)).affected;
  }

  /** Runs a statement, and resolves with the rows that it returned, as `count` does with their number. */
  async rows(sql: string, bindings: readonly unknown[]): Promise<readonly Readonly<Record<string, unknown>>[]> {
    return (await this.#run(sql, bindings)).rows as readonly Readonly<Record<string, unknown>>[];
  }

  /**
   * Rejects with `LockConfigError` when the transaction may not lock the row of the key. Asked beforehand: to be refused could end the
   * transaction.
   */
  async checkRights(schema: string, table: string, key: string): Promise<void> {
    await this.family.checkRights?.((sql, bindings) => this.#run(sql, bindings), schema, table, key);
  }

  /**
   * Resolves with the isolation level of a transaction that, having waited for its lock, would not see what the holder before it committed; with
   * `undefined` for all others.
   */
  async strictIsolation(): Promise<string | undefined> {
    if (this.family.isolation === undefined) return undefined;
    const [row] = await this.rows(this.family.isolation, []);
    const level = String(Object.values(row ?? {})[0]);
    return level === "read committed" ? undefined : level;
  }

  /**
   * Resolves with false if the transaction has ended, as MySQL and MariaDB end it at DDL and after a deadlock, and any server with its connection: what
   * is locked or written then has no transaction around it, and most libraries do not tell.
   */
  async isOpen(): Promise<boolean> {
    if (this.#marked !== undefined) return (await this.count(this.family.mark?.find ?? "")) > 0;
    if (this.family.isOpen === undefined) return true;
    // After rows, drivers keep it to themselves.
    if (this.#isOpen === undefined) await this.#run("DO 0", []);
    return this.#isOpen ?? this.family.isOpen(this.#executor);
  }

  /**
   * Rejects with `LockBackendError` if the transaction is over: a server may be set to roll it back when a lock was not free. What is locked after
   * that is not kept.
   */
  async checkOpen(key: string): Promise<void> {
    if (await this.isOpen()) return;
    throw new LockBackendError(`the server has rolled the transaction back, since "${key}" was not free`, { key });
  }

  async #run(sql: string, bindings: readonly unknown[]): Promise<SqlAnswer> {
    const { mark } = this.family;
    try {
      // Whoever tells of the end has no other connection for the same transaction.
      if (mark !== undefined && this.ended === undefined) await (this.#marked ??= this.#send(mark.set, []));
      const answer = await this.#send(sql, bindings);
      this.#isOpen = answer.isOpen;
      return answer;
    } catch (error) {
      this.#isOpen = undefined;
      this.isDeadlocked ||= hasCode(error, this.family.deadlock);
      // Not `retryable`: the transaction may be over.
      const failure = serverFailure(error, "the transaction");
      if (failure instanceof LockConfigError) throw failure;
      const { message, noEffect } = failure as LockBackendError;
      throw new LockBackendError(message, { cause: error, noEffect });
    }
  }

  async #send(sql: string, bindings: readonly unknown[]): Promise<SqlAnswer> {
    const answer = await this.#executor.run(this.server?.numbersPlaceholders ? numbered(sql) : sql, bindings);
    // Some libraries know only now. What was locked without a transaction is free already.
    if (this.#executor.transaction !== this.outermost) throw noTransaction("no transaction");
    return answer;
  }
}
