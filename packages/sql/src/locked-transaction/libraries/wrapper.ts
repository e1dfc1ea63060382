import { LockConfigError } from "@dlock/core";
import { type Begin, hasMethods, type Library, type Scope } from "./library.js";
import { nestedDatabase } from "./savepoint.js";

/** An object with a method that runs `scope` in a transaction. */
export interface TransactionWrapper {
  transaction(scope: Scope, config?: object): Promise<void>;
  /** Either of these two shows that the object is itself a transaction. */
  readonly isTransaction?: unknown;
  readonly rollback?: unknown;
}

/** The application's own code, or a library that dlock does not know. */
export const wrapper: Library = {
  asDatabase(db, options) {
    if (!hasMethods<TransactionWrapper>(db, "transaction")) return undefined;
    if (db.isTransaction || typeof db.rollback === "function") return nestedDatabase((scope) => db.transaction(scope));
    return { mayNest: true, begin: beginByWrapper(db, options) };
  },
};

/**
 * Matches the options that change what a transaction sees or may write. A wrapper may legitimately read others, such as
 * a retry count, late or never.
 */
const modeOption = /isolation|read.?only|access.?mode|deferrable/i;

/**
 * Runs transactions through an object's `transaction` method. If the method has not read the options by the time it
 * calls the scope, this rejects with `LockConfigError`. A proxy records the reads, because the parameter count is
 * unreliable: the method may have default values, or pass the options to a library that ignores them.
 */
export function beginByWrapper(database: TransactionWrapper, options: object | undefined): Begin {
  if (options === undefined) return (scope) => database.transaction(scope, undefined);
  const givenNames = Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [name]));
  const readNames = new Set<string | symbol>();
  const watched = new Proxy(options, {
    get(target, name) {
      readNames.add(name);
      return Reflect.get(target, name) as unknown;
    },
  });
  const findIgnoredOption = (): LockConfigError | undefined => {
    const takesNone = readNames.size === 0 && database.transaction.length < 2;
    const ignored = givenNames.find((name) => !readNames.has(name) && (takesNone || modeOption.test(name)));
    if (ignored === undefined) return undefined;
    const accepted =
      "options that the database reads, but it ignored this one. Use the library's own name for it, and pass the library itself instead of a wrapper, or forward the options: { transaction: (scope, options) => … }";
    return new LockConfigError("transaction", ignored, accepted);
  };
  return (scope) =>
    database.transaction((trx) => {
      const refusal = findIgnoredOption();
      // Return the scope's promise itself, because `begin` detects a synchronous driver by getting that same promise
      // back.
      if (refusal === undefined) return scope(trx);
      const refused = Promise.reject(refusal);
      // A synchronous driver discards the promise, and the unhandled rejection would crash the process.
      refused.catch(() => {});
      return refused;
    }, watched);
}
