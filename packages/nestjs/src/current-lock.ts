import { AsyncLocalStorage } from "node:async_hooks";
import { type Lock, LockConfigError } from "@dlock/core";

const current = new AsyncLocalStorage<Lock>();

/**
 * Returns the lock of the innermost enclosing `@WithLock` or `@Once` method, so that you can use its `signal` and
 * `fencingToken`. Throws `LockConfigError` outside such a method.
 *
 * @example
 * ```ts
 * import { currentLock, WithLock } from "@dlock/nestjs";
 *
 * class StockService {
 *   @WithLock("stock")
 *   async restock(): Promise<void> {
 *     console.log(currentLock().fencingToken);
 *   }
 * }
 * ```
 */
export function currentLock(): Lock {
  const lock = current.getStore();
  if (lock === undefined) {
    const message = "currentLock() found no lock. Call it inside a method that is decorated with @WithLock or @Once.";
    throw new LockConfigError({
      field: "currentLock()",
      value: lock,
      accepted: "a call inside @WithLock or @Once",
      message,
    });
  }
  return lock;
}

/** Runs the method in an async context in which `currentLock` returns `lock`. */
export function runWithLock<Result>(lock: Lock, method: () => Result): Result {
  return current.run(lock, method);
}
