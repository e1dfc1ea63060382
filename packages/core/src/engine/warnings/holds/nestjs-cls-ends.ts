// Prisma, Drizzle and Kysely do not show that a transaction has ended, and a method that has joined one keeps it in its
// copy of the context. But `@nestjs-cls/transactional` calls the private `setTxInstance` in the original context, once
// when the transaction begins and once when it has ended.

export interface TransactionHost {
  readonly cls: { get(): object };
  setTxInstance?: (this: TransactionHost, transaction: object | undefined) => void;
}

const observedPrototypes = new WeakSet<TransactionHost>();
const transactionOfContext = new WeakMap<object, object>();
const isOpenByTransaction = new WeakMap<object, boolean>();

/** Returns `undefined` for a transaction that began unobserved. */
export function isObservedOpen(transaction: object): boolean | undefined {
  return isOpenByTransaction.get(transaction);
}

/** Does nothing if this version of the library lacks the method. */
export function observeEnds(prototype: TransactionHost | undefined): void {
  const original = prototype?.setTxInstance;
  if (prototype === undefined || typeof original !== "function" || observedPrototypes.has(prototype)) return;
  observedPrototypes.add(prototype);
  prototype.setTxInstance = function (transaction): void {
    original.call(this, transaction);
    try {
      record(this.cls.get(), transaction);
    } catch {
      // Another version may have other internals, which must not make a transaction fail.
    }
  };
}

function record(context: object, transaction: object | undefined): void {
  const previous = transactionOfContext.get(context);
  if (previous !== undefined) isOpenByTransaction.set(previous, false);
  // A savepoint ends with the object that it began with, and that may be the one of the outer transaction.
  if (!transaction || transaction === previous || isOpenByTransaction.get(transaction) === true) return;
  transactionOfContext.set(context, transaction);
  isOpenByTransaction.set(transaction, true);
}
