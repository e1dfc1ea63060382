import { LockConfigError } from "@dlock/core";
import type { Begin } from "./scoped-transaction.js";

/** An object with a function that runs `scope` in a transaction. */
export interface TransactionWrapper {
  transaction(scope: (trx: unknown) => Promise<void>, config?: object): Promise<void>;
}

/** Options that change what a transaction sees or may write. A wrapper may read others later or never, such as a number of retries. */
const modeOption = /isolation|read.?only|access.?mode|deferrable/i;

/**
 * Runs transactions by the `transaction` method of an object. Before the scope runs, it rejects with `LockConfigError` if the method has not
 * read the options. The number of its parameters does not tell: it may have defaults, or pass the options to a library that ignores them.
 */
export function beginByWrapper(database: TransactionWrapper, options: object | undefined): Begin<unknown> {
  if (options === undefined) return (scope) => database.transaction(scope, undefined);
  const given = Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [name]));
  const read = new Set<string | symbol>();
  const watched = new Proxy(options, {
    get(target, name) {
      read.add(name);
      return Reflect.get(target, name) as unknown;
    },
  });
  const findRefusal = (): LockConfigError | undefined => {
    const takesNone = read.size === 0 && database.transaction.length < 2;
    const dropped = given.find((name) => !read.has(name) && (takesNone || modeOption.test(name)));
    if (dropped === undefined) return undefined;
    const accepted =
      "options that the database reads, but it ignored this one. Use the library's own name for it, and pass the library itself instead of a wrapper, or hand the options on: { transaction: (scope, options) => … }";
    return new LockConfigError("transaction", dropped, accepted);
  };
  return (scope) =>
    database.transaction((trx) => {
      const refusal = findRefusal();
      // The very promise of the scope: a synchronous driver is recognized by returning it.
      if (refusal === undefined) return scope(trx);
      const refused = Promise.reject(refusal);
      // A synchronous driver drops the promise, and its rejection would end the process.
      refused.catch(() => {});
      return refused;
    }, watched);
}
