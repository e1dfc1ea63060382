import { monotonicNow } from "@dlock/core/adapter";
import { hasCode } from "../../families/transport/error-code.js";
import type { TransactionWait } from "./lock-attempts.js";
import type { TransactionRunner } from "../../executors/transaction-runner.js";

const maxBlockMs = 2_000;
/** After polling for this long, a transaction blocks on the row instead. */
const blockAfterMs = 1_000;

/** Whether the transaction survives a wait for a row that times out. */
export async function mayBlock(trx: TransactionRunner): Promise<boolean> {
  const { rowWait } = trx.family;
  return rowWait !== undefined && (await trx.count(rowWait.isHarmless)) > 0;
}

/**
 * Makes a transaction that polls for a lock block on the row from time to time. The server can detect a deadlock only
 * between transactions that are blocked.
 */
export class RowWait {
  readonly #trx: TransactionRunner;
  readonly #wait: TransactionWait;
  readonly #startedAt = monotonicNow();

  constructor(trx: TransactionRunner, wait: TransactionWait) {
    this.#trx = trx;
    this.#wait = wait;
  }

  /** Whether it is time to block on the row. */
  get isDue(): boolean {
    const now = monotonicNow();
    const { deadline, signal } = this.#wait;
    return (
      this.#trx.family.rowWait !== undefined &&
      now - this.#startedAt > blockAfterMs &&
      deadline - now > maxBlockMs &&
      !signal?.aborted
    );
  }

  /** Locks the key's row in the quoted `table`. Resolves with false if the wait timed out or would not be safe. */
  async lock(table: string): Promise<boolean> {
    const { family } = this.#trx;
    const { rowWait } = family;
    if (rowWait === undefined || !(await mayBlock(this.#trx)) || !this.isDue) return false;
    try {
      await this.#trx.count(rowWait.lock(table, maxBlockMs), [family.stored(this.#wait.key)]);
      return true;
    } catch (error) {
      if (!hasCode(error, rowWait.timeoutCodes)) throw error;
      return false;
    }
  }
}
