import { LockConfigError } from "@dlock/core";

/** The setting is global, because a test runner may load one copy of dlock for its setup and another for the tests. */
const allowedKey = Symbol.for("@dlock/sql/allowNestedTransactions");
const globals = globalThis as { [allowedKey]?: boolean };

/**
 * For test suites that run each test in a transaction and roll it back: lets every `lockedTransaction` run inside an
 * open transaction. Returns a function that restores the previous setting.
 *
 * Never call it in production, where a lock that is released before the outer COMMIT loses updates.
 *
 * @example
 * ```ts
 * import { allowNestedTransactions } from "@dlock/sql";
 *
 * allowNestedTransactions(); // in the setup file of the tests
 * ```
 */
export function allowNestedTransactions(): () => void {
  const wasAllowed = isNestingAllowed();
  globals[allowedKey] = true;
  return () => {
    globals[allowedKey] = wasAllowed;
  };
}

export function isNestingAllowed(): boolean {
  return globals[allowedKey] === true;
}

/** The advice of every error that may be about an open transaction. */
export const nestingRemedy =
  "Call lockedTransaction outside the transaction, or lockInTransaction inside it. If a test suite rolls back each test, call allowNestedTransactions() in its setup.";

export function nestedTransactionError(field = "database"): LockConfigError {
  const accepted = "the database or pool that the transaction belongs to";
  const message = `lockedTransaction cannot run inside an open transaction: a savepoint commits nothing, so the lock would be released before the COMMIT. ${nestingRemedy}`;
  return new LockConfigError({ field, value: "a transaction", accepted, message });
}

/** Call this on finding an outer transaction. Throws `LockConfigError` unless a test suite has allowed nesting. */
export function checkNestingAllowed(field?: string): void {
  if (!isNestingAllowed()) throw nestedTransactionError(field);
}
