import { type AcquireOptions, type Lock, LockConfigError, LockLostError, type Locks } from "@dlock/core";
import { AnswerWatch } from "./answer-watch.js";
import { checkCommittable } from "./commit-check.js";
import { checkKnex } from "./knex-transaction.js";
import { libraryOf } from "./library-transaction.js";
import { workInScope } from "./scoped-transaction.js";
import { TransactionAge } from "./transaction-age.js";
import type { TransactionLibrary, TransactionOf } from "./transaction-of.js";

/** The options of `lockedTransaction`: those of the lock, and of the transaction. */
export interface LockedTransactionOptions extends AcquireOptions {
  /** ms of the hold that have to be left when COMMIT is sent; default a quarter of the ttl, at most 1 000. */
  readonly margin?: number | undefined;
  /** The options of the transaction, as the library has them, such as `{ isolationLevel: "serializable" }`. */
  readonly transaction?: object | undefined;
}

/**
 * A knex, a database of Drizzle, or two lines for another library: `{ transaction: (scope, options) => db.run(scope, options) }` begins a
 * transaction, calls `scope`, commits when that resolves and rolls back when it rejects, and tells of both.
 */
export interface TransactionalDatabase<Transaction> {
  transaction<Result>(scope: (trx: Transaction) => Promise<Result>, config?: object): Promise<Result>;
  readonly isTransaction?: boolean | undefined;
}

/** Does the work under the lock, in the transaction. It must leave COMMIT and ROLLBACK to `lockedTransaction`. */
export type LockedTask<Transaction, Result> = (trx: Transaction, lock: Lock) => Result | PromiseLike<Result>;

/**
 * Takes the lock, then begins a transaction, and commits it only while the hold is certain, with a margin. Else it rolls back
 * and rejects with `LockLostError`, which has a `result` only if the hold was lost during a COMMIT that succeeded.
 * A COMMIT without an answer is a `LockBackendError`: nobody knows. It refuses to run inside an open transaction, whose COMMIT would come after
 * the release.
 *
 * @example
 * await lockedTransaction(locks, pool, "account:7", async (client) => {
 *   await client.query("UPDATE account SET balance = balance - 10 WHERE id = 7");
 * });
 */
export function lockedTransaction<Library extends TransactionLibrary, Result>(
  locks: Locks,
  database: Library,
  key: string,
  task: LockedTask<TransactionOf<Library>, Result>,
): Promise<Result>;
export function lockedTransaction<Library extends TransactionLibrary, Result>(
  locks: Locks,
  database: Library,
  key: string,
  options: LockedTransactionOptions | undefined,
  task: LockedTask<TransactionOf<Library>, Result>,
): Promise<Result>;
export function lockedTransaction<Transaction, Result>(
  locks: Locks,
  database: TransactionalDatabase<Transaction>,
  key: string,
  task: LockedTask<Transaction, Result>,
): Promise<Result>;
export function lockedTransaction<Transaction, Result>(
  locks: Locks,
  database: TransactionalDatabase<Transaction>,
  key: string,
  options: LockedTransactionOptions | undefined,
  task: LockedTask<Transaction, Result>,
): Promise<Result>;
export async function lockedTransaction<Result>(
  locks: Locks,
  database: unknown,
  key: string,
  ...rest: [LockedTask<never, Result>] | [LockedTransactionOptions | undefined, LockedTask<never, Result>]
): Promise<Result> {
  const [given, task] = rest.length === 1 ? [{}, rest[0]] : [rest[0] ?? {}, rest[1]];
  const { margin, transaction, ...options } = given;
  const { kind, begin } = libraryOf(database, transaction ?? undefined, key);
  if (margin !== undefined && !(margin >= 0)) throw new LockConfigError("margin", margin, "milliseconds, 0 or more");
  const age = kind === "wrapper" ? new TransactionAge() : undefined;
  return locks.withLock(key, options, async (lock) => {
    const answer = new AnswerWatch(lock);
    const lost = (why: string) => () => new LockLostError(key, `was lost ${why}`);
    const work = async (trx: unknown, isOver: () => void) => {
      // Some functions repeat the work.
      answer.came();
      // It may have waited long for a connection.
      lock.throwIfLost();
      let result: Result;
      try {
        result = await task(trx as never, lock);
        answer.isDue(lost("before its COMMIT: nothing was committed"));
        await flush(trx);
      } catch (error) {
        answer.isDue(() => error);
        throw error;
      }
      isOver();
      await (kind === "knex" ? checkKnex(trx, key) : checkCommittable(trx, key, age));
      lock.throwIfLost(margin ?? Math.min(1_000, lock.ttl / 4));
      answer.isDue(lost("during a COMMIT without an answer: whether it took effect is not known"));
      return result;
    };
    await age?.beforeBegin();
    return answer.orSilence(workInScope(begin, work, key)).finally(() => answer.came());
  });
}

/** MikroORM would write its unit of work after the scope has returned, which is after the last check of the hold. */
async function flush(trx: unknown): Promise<void> {
  const em = Object(trx) as { readonly getUnitOfWork?: unknown; flush(): Promise<void> };
  if (typeof em.getUnitOfWork === "function") await em.flush();
}
