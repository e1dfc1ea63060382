// Avoid the global function, which an application's tests may have replaced with a fake timer.
import { setImmediate } from "node:timers";
import { LockConfigError } from "@dlock/core";
import { isPrismaTimeout, rolledBackError } from "./commit-check.js";
import { commitFailure } from "./commit-failure.js";
import type { CommitProgress } from "./libraries/commit-hooks.js";
import type { Begin, Scope, Transaction } from "./libraries/library.js";
import { recognizeTransaction } from "./libraries/recognize.js";
import { checkNestingAllowed, isNestingAllowed, nestedTransactionError, nestingRemedy } from "./nesting.js";
import type { TransactionAge } from "./transaction-age.js";
import { withOutcome } from "./transaction-outcome.js";

/**
 * Runs `work` in a transaction and resolves with its result after the COMMIT. If `work` fails, it rejects with that
 * error after the rollback. If the transaction cannot begin, it rejects with the library's error. `work` must call
 * `onTaskDone` when the application's statements have finished. `onNoReply` is called if the COMMIT got no reply.
 */
export async function workInScope<Result>(
  library: Begin,
  work: (trx: unknown, transaction: Transaction, onTaskDone: () => void) => Promise<Result>,
  key: string,
  onNoReply: () => void,
): Promise<Result> {
  /** The outcome of the last run. Some transaction functions run the work again after a rejected COMMIT. */
  let outcome: { readonly result: Result } | { readonly error: unknown } | undefined;
  /** Resolves when the statements of the last run have finished. */
  let working: Promise<void> | undefined;
  let commit: CommitProgress | undefined;
  let transaction: Transaction | undefined;
  try {
    await begin(library, async (trx) => {
      const { promise: taskDone, resolve: onTaskDone } = Promise.withResolvers<void>();
      working = taskDone;
      try {
        transaction = recognizeTransaction(trx);
        if (transaction.isSavepoint) checkNestingAllowed();
        outcome = { result: await work(trx, transaction, onTaskDone) };
        commit?.stop();
        commit = transaction.watchCommit?.();
      } catch (error) {
        outcome = { error };
        throw error;
      } finally {
        onTaskDone();
      }
    });
    await transaction?.confirmCommit?.(key);
  } catch (error) {
    // Prisma 8 reports a timeout without waiting for the work.
    if (outcome === undefined) throw working && isPrismaTimeout(error) ? rolledBackError(key, error) : error;
    // Prefer the work's own error, because the library may have wrapped it.
    throw "error" in outcome ? outcome.error : commitFailure(error, key, commit?.state(), onNoReply);
  } finally {
    commit?.stop();
    // Some libraries reject as soon as the connection breaks, but the lock must be held until the work has finished.
    await working;
  }
  // If the transaction is still open, a wrapper has joined an outer one, and the error lets its owner roll back. The
  // exception is when a COMMIT was observed: then this is the next transaction on the same connection.
  if (commit?.state() !== "committed" && transaction?.isOpen?.()) checkNestingAllowed();
  if (outcome && "result" in outcome) return outcome.result;
  // knex resolves if the task ends the transaction itself, and so hides the error that says so.
  if (outcome?.error instanceof LockConfigError) throw outcome.error;
  const accepted = "a function that calls the scope and resolves only after the COMMIT";
  const message =
    "The transaction function resolved before the task had succeeded. It must await the scope, and resolve only after the COMMIT.";
  throw withOutcome(
    "unknown",
    new LockConfigError({ field: "transaction", value: "a function that resolved early", accepted, message }),
  );
}

/**
 * Decides whether a wrapper joined an open transaction when the clocks could not, as after a long task. It calls the
 * wrapper again, and resolves with true if that leads into the same transaction. Asking the first transaction would be
 * unsafe, because its connection may belong to another caller by now.
 *
 * Call it under the lock. If the wrapper has a single connection, the rollback would otherwise hit the next holder.
 */
export async function isStillOpen(library: Begin, age: TransactionAge): Promise<boolean> {
  let isSame = false;
  try {
    await library(async (trx) => {
      const { statements } = recognizeTransaction(trx);
      isSame = statements !== undefined && (await age.isSameTransaction(statements));
      // A COMMIT would repeat whatever the wrapper itself writes.
      throw new Error("dlock rolls back this empty transaction, with which it checked for nesting.");
    });
  } catch {
    // The task's work is done, so a failure of this check must not look like a failure of that work.
  }
  return isSame;
}

/**
 * Begins a transaction, but guards against synchronous drivers, which end it before the scope has awaited anything. For
 * those it throws `LockConfigError` and never runs the scope.
 */
function begin(library: Begin, scope: Scope): Promise<void> {
  const { promise: scopeAllowed, resolve: allowScope } = Promise.withResolvers<void>();
  let scoped: Promise<void> | undefined;
  let received: unknown;
  let transaction: Promise<void>;
  try {
    transaction = library((trx) => {
      received = trx;
      scoped = scopeAllowed.then(() => scope(trx));
      return scoped;
    });
  } catch (error) {
    throw scoped === undefined ? error : synchronousDriverError(error);
  }
  // A function that returns the scope's own promise does nothing after the task, so it cannot commit.
  if (transaction === scoped && !isNestingAllowed()) {
    throw recognizeTransaction(received).isOpen?.() ? nestedTransactionError() : noCommitError();
  }
  if (scoped === undefined) {
    allowScope();
  } else {
    // The callback was called synchronously, perhaps by a synchronous driver behind an async function. Such a driver
    // has rejected the callback's promise by the next turn of the event loop, so wait until then.
    let hasFailed = false;
    transaction.catch(() => {
      hasFailed = true;
    });
    setImmediate(() => {
      if (!hasFailed) allowScope();
    });
  }
  return transaction;
}

function synchronousDriverError(cause: unknown): LockConfigError {
  const message =
    "The database driver is synchronous: it ends the transaction before the task has awaited anything. Use a driver that waits for the task.";
  return new LockConfigError({
    field: "database",
    value: "synchronous",
    accepted: "a driver that waits for the task",
    cause,
    message,
  });
}

function noCommitError(): LockConfigError {
  const accepted = "a function that commits after the task";
  const message = `The transaction function does not commit after the task. Either its driver cannot wait for a task, and you need an asynchronous one, or it joins an open transaction. ${nestingRemedy}`;
  return new LockConfigError({ field: "database", value: "synchronous", accepted, message });
}
