// Avoid the global function, which an application's tests may have replaced with a fake timer.
import { setImmediate } from "node:timers";
import { LockConfigError } from "@dlock/core";
import { commitFailure } from "./commit-failure.js";
import { type CommitProgress, watchCommit } from "./commit-hooks.js";
import { nestedTransactionError, nestingOf } from "./nesting.js";

/** Begins a transaction, calls `scope`, and commits if it resolves. Most libraries have a function of this shape. */
export type Begin<Transaction> = (scope: (trx: Transaction) => Promise<void>) => Promise<void>;

/**
 * Runs `work` in a transaction and resolves with its result after the COMMIT. If `work` fails, it rejects with that
 * error after the rollback. If the transaction cannot begin, it rejects with the library's error. `work` must call
 * `onTaskDone` when the application's statements have finished.
 */
export async function workInScope<Transaction, Result>(
  library: Begin<Transaction>,
  work: (trx: Transaction, onTaskDone: () => void) => Promise<Result>,
  key: string,
): Promise<Result> {
  /** The outcome of the last run. Some transaction functions run the work again after a rejected COMMIT. */
  let outcome: { readonly result: Result } | { readonly error: unknown } | undefined;
  /** Resolves when the statements of the last run have finished. */
  let working: Promise<void> | undefined;
  let commit: CommitProgress | undefined;
  let isOpen = (): boolean => false;
  try {
    await begin(library, async (trx) => {
      let onTaskDone = () => {};
      working = new Promise((resolve) => {
        onTaskDone = resolve;
      });
      try {
        const nesting = nestingOf(trx);
        if (nesting.isSavepoint) throw nestedTransactionError();
        isOpen = () => nesting.isOpen();
        outcome = { result: await work(trx, onTaskDone) };
        commit?.stop();
        commit = watchCommit(trx);
      } catch (error) {
        outcome = { error };
        throw error;
      } finally {
        onTaskDone();
      }
    });
  } catch (error) {
    if (outcome === undefined) throw error;
    // Prefer the work's own error, because the library may have wrapped it.
    throw "error" in outcome ? outcome.error : commitFailure(error, key, commit?.state());
  } finally {
    commit?.stop();
    // Some libraries reject as soon as the connection breaks, but the lock must be held until the work has finished.
    await working;
  }
  // If the transaction is still open, a wrapper has joined an outer one, and the error lets its owner roll back. The
  // exception is when a COMMIT was observed: then this is the next transaction on the same connection.
  if (commit?.state() !== "committed" && isOpen()) throw nestedTransactionError();
  if (outcome && "result" in outcome) return outcome.result;
  const accepted = "a function that calls the scope and resolves only after the COMMIT";
  const message =
    "The transaction function resolved before the task had succeeded. It must await the scope, and resolve only after the COMMIT.";
  throw new LockConfigError("transaction", "a function that resolved early", accepted, undefined, undefined, message);
}

/**
 * Begins a transaction, but guards against synchronous drivers, which end it before the scope has awaited anything. For
 * those it throws `LockConfigError` and never runs the scope.
 */
function begin<Transaction>(library: Begin<Transaction>, scope: (trx: Transaction) => Promise<void>): Promise<void> {
  let allowScope = () => {};
  const scopeAllowed = new Promise<void>((resolve) => {
    allowScope = resolve;
  });
  let scoped: Promise<void> | undefined;
  const accepted = "a driver that waits for the task";
  const message =
    "The database driver is synchronous: it ends the transaction before the task has awaited anything. Use a driver that waits for the task.";
  const synchronousDriverError = (cause?: unknown) =>
    new LockConfigError("database", "synchronous", accepted, undefined, cause, message);
  let transaction: Promise<void>;
  try {
    transaction = library((trx) => {
      scoped = scopeAllowed.then(() => scope(trx));
      return scoped;
    });
  } catch (error) {
    throw scoped === undefined ? error : synchronousDriverError(error);
  }
  if (transaction === scoped) throw synchronousDriverError();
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
