import { LockBackendError, type LockStatus, type Signal } from "@dlock/core";
import { checkDuration, checkFields, checkKey, checkOneOf, monotonicNow } from "@dlock/core/adapter";
import { defaultTable } from "../config/options.js";
import { type Strategy } from "../families/contract/strategy.js";
import { isExecutor, type SqlExecutor } from "../families/contract/sql-executor.js";
import type { SqlProvider } from "../lock/strategy/sql-provider.js";
import { partsOf } from "../lock/sql-provider.js";
import { checkTable } from "../families/tables/table-name.js";
import type { TransactionWait } from "./lock-attempts.js";
import { type ApplicationTransaction, noTransaction } from "./executors/knex.js";
import { shareLeases } from "./companion-leases.js";
import { whileWaiting } from "./waiting-transactions.js";
import { lockAdvisory } from "./own-lock.js";
import { lockLease } from "./transaction-lease.js";
import { lockRow } from "./transaction-row-lock.js";
import { TransactionRunner } from "./transaction-runner.js";

/** The options of `lockInTransaction`. */
export interface TransactionLockOptions {
  /** ms to wait; 0: one try. Default: for ever. */
  readonly waitTimeout?: number | undefined;
  /**
   * Aborts the wait: the call rejects with the reason of the signal. Roll the transaction back then: on PostgreSQL it may still get the lock, and would
   * keep it until it ends.
   */
  readonly signal?: Signal | undefined;
  /**
   * The provider whose holders are excluded: its strategy, table and schema count. dlock uses its connections for what must not wait for the
   * transaction. Only a knex needs none, and the strategy `advisory`.
   */
  readonly locks?: SqlProvider | undefined;
  /** The strategy of the provider whose holders are excluded. Default `version`. Not together with `locks`, like the next two. */
  readonly strategy?: Strategy | undefined;
  /** The table of that provider. Default `dlock_leases`. */
  readonly table?: string | undefined;
  /** The schema of that table. Default: the one that a provider with the same knex finds, whatever the transaction has set. */
  readonly schema?: string | undefined;
}

type Take = (trx: TransactionRunner, wait: TransactionWait) => Promise<void>;
const takes: Readonly<Record<Strategy, Take>> = { version: lockLease, "for-update": lockRow, advisory: lockAdvisory };

/** The keys that each transaction has locked. */
const lockedKeys = new WeakMap<object, Set<string>>();

/**
 * Takes the lock in the application's own transaction, whose commit or rollback gives it up. It excludes every holder of the key under the
 * same strategy and table. When it is not free in time, it rejects with `LockTimeoutError` and leaves the transaction as it was. When the transaction
 * waited for itself, the server has rolled it back, and the `LockBackendError` names the keys.
 */
export async function lockInTransaction(
  trx: ApplicationTransaction | SqlExecutor,
  key: string,
  options: TransactionLockOptions = {},
): Promise<void> {
  checkFields("options", options, ["waitTimeout", "signal", "locks", "strategy", "table", "schema"]);
  const { waitTimeout = Number.POSITIVE_INFINITY, signal, locks, ...named } = options;
  const parts = locks === undefined ? undefined : partsOf(locks);
  // They are those of the provider.
  if (parts !== undefined) checkFields("options beside locks", named, []);
  const { strategy = "version", table = defaultTable, schema } = parts?.settings ?? named;
  // It may have begun since the executor was used last.
  if (isExecutor(trx) && trx.transaction === undefined) await trx.checkTransaction?.();
  const runner = new TransactionRunner(trx, parts);
  checkOneOf("strategy", strategy, runner.family.strategies);
  if (schema !== undefined) runner.family.checkSchema(schema);
  checkDuration("waitTimeout", waitTimeout, 0, checkKey(key));
  const end = waitTimeout === 0 ? Number.POSITIVE_INFINITY : monotonicNow() + waitTimeout;
  const locked = lockedKeys.get(runner.outermost) ?? new Set();
  lockedKeys.set(runner.outermost, locked);
  const wait = { key, table: checkTable(table), schema, waitTimeout, end, signal };
  const take = (until: Signal | undefined) => takes[strategy](runner, { ...wait, signal: until });
  const { pool } = runner;
  try {
    if (pool === undefined || waitTimeout === 0) await take(signal);
    else await whileWaiting(pool, { key, inspect: () => holdersOf(runner, wait, strategy) }, signal, take);
  } catch (error) {
    throw runner.isDeadlocked ? deadlock(key, [...locked], error) : error;
  }
  locked.add(key);
  // What was locked is free already.
  if (!(await runner.isOpen())) throw noTransaction("no transaction");
}

/** Resolves with the holders of the lock; with `undefined` where no provider is known that could tell. */
async function holdersOf(
  trx: TransactionRunner,
  wait: TransactionWait,
  strategy: Strategy,
): Promise<LockStatus | undefined> {
  if (trx.locks !== undefined) return trx.locks.provider.inspect(wait.key);
  if (strategy !== "version") return undefined;
  const { value, release } = shareLeases(trx, wait);
  return value.provider.inspect(wait.key).finally(release);
}

/** Returns the error for a transaction that waited for itself, so that the server has rolled it back. */
function deadlock(key: string, locked: readonly string[], cause: unknown): LockBackendError {
  const has = locked.length === 0 ? "" : ` has ${locked.map((one) => `"${one}"`).join(", ")} and`;
  const message = `a deadlock: this transaction${has} waited for "${key}", whose holder waited for this transaction; the server has rolled this one back. Repeat it, and take locks in the same order everywhere`;
  return new LockBackendError(message, { key, noEffect: true, cause });
}
