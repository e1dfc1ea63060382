import { AsyncLocalStorage } from "node:async_hooks";
// Avoid the global function, which an application's tests may have replaced with a fake timer.
import { setImmediate } from "node:timers";
import type { Signal } from "@dlock/core";
import { holdBackStatements } from "./late-statements.js";

/** Some fake timers replace the export of `node:timers` too. */
const realSetImmediate = setImmediate;

/** What a ROLLBACK has undone. A test suite that turns transactions into savepoints must keep its connection. */
export type Undone = "transaction" | "savepoint";

/** A transaction that dlock itself runs on a connection from a driver's pool. */
interface PooledTransaction {
  readonly connection: object;
  /** Begins the transaction, runs the task and commits. */
  run(): Promise<void>;
  rollBack(): Promise<Undone>;
  /** Returns the connection to its pool, or closes it if it is not clean. */
  release(isClean: boolean): unknown;
}

/**
 * Runs the transaction, and rolls it back if it fails. Other branches of a failed task go on, and their statements would
 * commit one by one after the ROLLBACK. So the connection is closed if one arrives, or if the lock is lost, which wakes
 * branches at any time. Closing it after every failure would overload the server with logins.
 */
export async function transact(trx: PooledTransaction, lost: Signal): Promise<void> {
  try {
    await trx.run();
  } catch (error) {
    const inRollback = new AsyncLocalStorage<boolean>();
    const rollingBack = inRollback.run(true, () => trx.rollBack()).catch(() => "failed" as const);
    const stopHoldingBack = holdBackStatements(trx.connection, () => inRollback.getStore() === true);
    const undone = await rollingBack;
    // Before Node 24, each enabled storage slows down every promise of the process.
    inRollback.disable();
    // A branch's reply can arrive together with that of the ROLLBACK, so give it time to send its next statement.
    await new Promise((resolve) => realSetImmediate(resolve));
    const isInUse = stopHoldingBack();
    await trx.release(undone === "savepoint" || (undone === "transaction" && !isInUse && !lost.aborted));
    throw error;
  }
  await trx.release(true);
}
