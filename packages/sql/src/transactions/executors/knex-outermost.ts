/** A transaction of knex or a savepoint in one, as the application has it. */
interface Transactor {
  readonly client: unknown;
  readonly executionPromise: Promise<unknown>;
  readonly parentTransaction?: Transactor | undefined;
}

/** Undocumented: what knex itself keeps of a transaction or a savepoint. Seen in 0.95.0 to 3.3.0. */
interface KnexTransaction {
  readonly outerTx?: KnexTransaction | null;
  readonly trxClient: object;
  readonly _promise: Promise<unknown>;
}

/** `transaction` is the same object for a transaction and all its savepoints. `ended` settles at its end. */
interface Outermost {
  readonly transaction: object;
  readonly ended: Promise<unknown>;
}

/** Returns the transaction that a savepoint is in, or the transaction itself. */
export function outermostOf(trx: Transactor): Outermost {
  if (trx.parentTransaction !== undefined) return outermostOf(trx.parentTransaction);
  // The savepoints of early versions have no `parentTransaction`.
  let outer = knexTransactionOf(trx)?.outerTx;
  while (outer?.outerTx) outer = outer.outerTx;
  if (outer) return { transaction: outer.trxClient, ended: outer._promise };
  return { transaction: trx.client as object, ended: trx.executionPromise };
}

/** Only `context.transaction` knows it: it hands it to the method that would begin a savepoint. */
function knexTransactionOf(trx: object): KnexTransaction | undefined {
  const { context } = trx as { readonly context?: { readonly transaction?: (this: object) => KnexTransaction } };
  try {
    return context?.transaction?.call({
      _transaction: (_scope: unknown, _options: unknown, own: KnexTransaction) => own,
    });
  } catch {
    // A later version, which has `parentTransaction`.
    return undefined;
  }
}
