// Not the global one, which tests may have stopped.
import { setImmediate } from "node:timers";
import { LockConfigError } from "@dlock/core";
import { commitFailure } from "./commit-failure.js";
import { type CommitProgress, watchCommit } from "./commit-hooks.js";
import { nestedTransaction, nestingOf } from "./nesting.js";

/** Begins a transaction, calls `scope`, and commits when that resolves. Most libraries have a function like this. */
export type Begin<Transaction> = (scope: (trx: Transaction) => Promise<void>) => Promise<void>;

/**
 * Does the work in a transaction, and resolves with its result after the COMMIT. Rejects with the error of the work after a rollback, and with
 * that of the library if the transaction did not begin. The work calls `isOver` when the statements of the application are over.
 */
export async function workInScope<Transaction, Result>(
  library: Begin<Transaction>,
  work: (trx: Transaction, isOver: () => void) => Promise<Result>,
  key: string,
): Promise<Result> {
  /** Of the last attempt: some functions repeat the work when its COMMIT was refused. */
  let outcome: { readonly result: Result } | { readonly error: unknown } | undefined;
  /** Settles when the statements of the last attempt are over. */
  let working: Promise<void> | undefined;
  let commit: CommitProgress | undefined;
  let isOpen = (): boolean => false;
  try {
    await begin(library, async (trx) => {
      let isOver = () => {};
      working = new Promise((resolve) => (isOver = resolve));
      try {
        const nesting = nestingOf(trx);
        if (nesting.isSavepoint) throw nestedTransaction();
        isOpen = () => nesting.isOpen();
        outcome = { result: await work(trx, isOver) };
        commit?.stop();
        commit = watchCommit(trx);
      } catch (error) {
        outcome = { error };
        throw error;
      } finally {
        isOver();
      }
    });
  } catch (error) {
    if (outcome === undefined) throw error;
    // The library may have put another error around that of the work.
    throw "error" in outcome ? outcome.error : commitFailure(error, key, commit?.state());
  } finally {
    commit?.stop();
    // Some libraries reject as soon as the connection breaks. The lock has to stay for as long as the work goes on.
    await working;
  }
  // A wrapper has joined an open transaction. The error lets its owner roll back what was written.
  // After a COMMIT that was seen, an open transaction is the next one on the same connection.
  if (commit?.state() !== "committed" && isOpen()) throw nestedTransaction();
  if (outcome && "result" in outcome) return outcome.result;
  const accepted = "one that resolves after COMMIT, and calls the scope before";
  throw new LockConfigError("transaction", "a function that resolved early", accepted);
}

/**
 * Begins a transaction. Throws `LockConfigError` for a database that ends it before the scope has awaited anything, as drivers without promises do:
 * then the scope does nothing.
 */
function begin<Transaction>(library: Begin<Transaction>, scope: (trx: Transaction) => Promise<void>): Promise<void> {
  let isOpen = () => {};
  const open = new Promise<void>((resolve) => (isOpen = resolve));
  let scoped: Promise<void> | undefined;
  const accepted = "one that waits for the task: this driver ends a transaction before the task has awaited anything";
  const refuse = (cause?: unknown) => new LockConfigError("database", "synchronous", accepted, undefined, cause);
  let transaction: Promise<void>;
  try {
    transaction = library((trx) => (scoped = open.then(() => scope(trx))));
  } catch (error) {
    throw scoped === undefined ? error : refuse(error);
  }
  if (transaction === scoped) throw refuse();
  if (scoped === undefined) isOpen();
  else {
    // It was called at once: perhaps by such a driver, behind an async function, which has refused the promise by the next turn.
    let isOver = false;
    transaction.catch(() => (isOver = true));
    setImmediate(() => isOver || isOpen());
  }
  return transaction;
}
