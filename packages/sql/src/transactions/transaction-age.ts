import { delay, monotonicNow } from "@dlock/core/adapter";
import type { DoubtfulTransaction } from "../families/contract/transaction-family.js";
import { firstRow } from "../families/transport/first-row.js";

/** The time between the call and its BEGIN, at least. It separates a transaction that began just before the call from the call's own. */
const minGapMs = 5;
/** The server's clock may count in whole milliseconds, and NTP may slew each of the two clocks by 0.05 %. */
const resolutionMs = 1;
const maxDrift = 0.001;
const maxProbes = 5;

const age = `SELECT CAST(1000 * extract(epoch FROM pg_catalog.clock_timestamp() - pg_catalog.transaction_timestamp()) AS text) AS ms`;

/**
 * Finds out on PostgreSQL whether a transaction is older than the call that was to begin it. Then the call has made a savepoint or joined an open
 * transaction, whatever library or wrapper did that.
 */
export class TransactionAge {
  readonly #calledAt = monotonicNow();
  #begunAt = this.#calledAt;

  /** The transaction must begin after this has resolved. Waiting for the lock has often taken long enough. */
  async beforeBegin(): Promise<void> {
    const remainingMs = this.#calledAt + minGapMs - monotonicNow();
    if (remainingMs > 0) await delay(remainingMs, { background: false });
    this.#begunAt = monotonicNow();
  }

  /** To be called after the task: a query before it would take the snapshot, and make the task's own SET TRANSACTION fail. */
  async isOlder(trx: DoubtfulTransaction): Promise<boolean> {
    for (let probes = 0; probes < maxProbes; probes++) {
      const sentAt = monotonicNow();
      const row: { readonly ms?: unknown } = firstRow(await trx.run(age, [])) ?? {};
      const elapsedMs = monotonicNow() - this.#begunAt;
      const ageMs = Number(row.ms);
      if (ageMs > elapsedMs * (1 + maxDrift) + resolutionMs) return true;
      // The server read its clock some time between the request and the reply, so a slow reply proves neither.
      if (ageMs < sentAt - this.#calledAt) return false;
    }
    return false;
  }
}
