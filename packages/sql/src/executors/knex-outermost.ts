/** A knex transaction or savepoint, as the application sees it. */
interface Transactor {
  readonly client: unknown;
  readonly executionPromise: Promise<unknown>;
  readonly parentTransaction?: Transactor | undefined;
}

/** knex's internal object for a transaction or savepoint. It is undocumented, and was checked from 0.95.0 to 3.3.0. */
interface KnexTransaction {
  readonly outerTx?: KnexTransaction | null;
  readonly trxClient: object;
  readonly _promise: Promise<unknown>;
}

/**
 * `transaction` is the same object for a transaction and all its savepoints. `ended` settles when the transaction ends.
 */
interface Outermost {
  readonly transaction: object;
  readonly ended: Promise<unknown>;
}

/** Returns the outermost transaction around a savepoint, or the transaction itself if it is not a savepoint. */
export function outermostOf(trx: Transactor): Outermost {
  if (trx.parentTransaction !== undefined) return outermostOf(trx.parentTransaction);
  // In early knex versions, savepoints have no `parentTransaction`.
  let outer = knexTransactionOf(trx)?.outerTx;
  while (outer?.outerTx) outer = outer.outerTx;
  if (outer) return { transaction: outer.trxClient, ended: outer._promise };
  return { transaction: trx.client as object, ended: trx.executionPromise };
}

/**
 * Extracts knex's internal object. Only `context.transaction` has it, and passes it to `_transaction`, so this calls it
 * with a stub.
 */
function knexTransactionOf(trx: object): KnexTransaction | undefined {
  const { context } = trx as { readonly context?: { readonly transaction?: (this: object) => KnexTransaction } };
  try {
    return context?.transaction?.call({
      _transaction: (_scope: unknown, _options: unknown, own: KnexTransaction) => own,
    });
  } catch {
    // The trick fails on later versions, which have `parentTransaction` instead.
    return undefined;
  }
}
