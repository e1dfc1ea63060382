import { type AcquireOptions, type Lock, LockConfigError, LockLostError, type Locks } from "@dlock/core";
import { checkFields } from "@dlock/core/adapter";
import { AnswerWatch } from "./answer-watch.js";
import { checkCommittable } from "./commit-check.js";
import { checkKnex, inKnex } from "./knex-transaction.js";
import { type Begin, workInScope } from "./scoped-transaction.js";

/** The options of `lockedTransaction`: those of the lock, and of the transaction. */
export interface LockedTransactionOptions extends AcquireOptions {
  /** ms of the hold that have to be left when COMMIT is sent; default a quarter of the ttl, at most 1 000. */
  readonly margin?: number | undefined;
  /** The options of the transaction, as the library has them. For knex `{ isolationLevel: "serializable" }`. */
  readonly transaction?: object | undefined;
}

/**
 * A knex, a database of Drizzle, or two lines for another library: `{ transaction: (scope) => prisma.$transaction(scope) }` begins a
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
 * A COMMIT without an answer is a `LockBackendError`: nobody knows.
 */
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
export async function lockedTransaction<Transaction, Result>(
  locks: Locks,
  database: TransactionalDatabase<Transaction>,
  key: string,
  ...rest: [LockedTask<Transaction, Result>] | [LockedTransactionOptions | undefined, LockedTask<Transaction, Result>]
): Promise<Result> {
  const [given, task] = rest.length === 1 ? [{}, rest[0]] : [rest[0] ?? {}, rest[1]];
  const { margin, transaction, ...options } = given;
  const isKnex = typeof database === "function";
  // Only a transaction of Drizzle has `rollback`.
  if (database.isTransaction || (!isKnex && "rollback" in database)) {
    const accepted = `the ${isKnex ? "knex" : "database"} it belongs to: a savepoint commits nothing`;
    throw new LockConfigError(isKnex ? "knex" : "database", "a transaction", accepted);
  }
  if (margin !== undefined && !(margin >= 0)) throw new LockConfigError("margin", margin, "milliseconds, 0 or more");
  if (transaction !== undefined && isKnex) checkFields("transaction", transaction, ["isolationLevel", "readOnly"]);
  const begin: Begin<Transaction> = (scope) =>
    isKnex ? inKnex(database, scope, transaction, key) : database.transaction(scope, transaction);
  return locks.withLock(key, options, async (lock) => {
    const answer = new AnswerWatch(lock);
    const lost = (why: string) => () => new LockLostError(key, `was lost ${why}`);
    const work = async (trx: Transaction, isOver: () => void) => {
      // Some functions repeat the work.
      answer.came();
      // It may have waited long for a connection.
      lock.throwIfLost();
      let result: Result;
      try {
        result = await task(trx, lock);
      } catch (error) {
        answer.isDue(() => error);
        throw error;
      }
      answer.isDue(lost("before its COMMIT: nothing was committed"));
      isOver();
      await (isKnex ? checkKnex : checkCommittable)(trx, key);
      lock.throwIfLost(margin ?? Math.min(1_000, lock.ttl / 4));
      answer.isDue(lost("during a COMMIT without an answer: whether it took effect is not known"));
      return result;
    };
    return answer.orSilence(workInScope(begin, work, key)).finally(() => answer.came());
  });
}
