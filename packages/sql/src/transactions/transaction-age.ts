// Not the global one, which tests may have stopped.
import { setTimeout } from "node:timers";
import type { DoubtfulTransaction } from "../families/contract/transaction-family.js";
import { firstRow } from "../families/transport/first-row.js";

/** The time between the call and its BEGIN, at least. It separates a transaction that began just before the call from the call's own. */
const minGapMs = 5;
/** The server's clock may count in whole milliseconds, and NTP may slew each of the two clocks by 0.05 %. */
const resolutionMs = 1;
const maxDrift = 0.001;
const maxProbes = 5;

/** Some fake timers replace the export of `node:timers` too. */
const realSetTimeout = setTimeout;

/** Monotonic ms. The server's clock goes on while fake timers stop `performance.now`, which would make every transaction look too old. */
const realNow = (): number => process.uptime() * 1_000;

const age = `SELECT CAST(1000 * extract(epoch FROM pg_catalog.clock_timestamp() - pg_catalog.transaction_timestamp()) AS text) AS ms`;

/**
 * Finds out on PostgreSQL whether a transaction is older than the call that was to begin it. Then the call has made a savepoint or joined an open
 * transaction, whatever library or wrapper did that.
 */
export class TransactionAge {
  readonly #calledAt = realNow();
  #begunAt = this.#calledAt;

  /** The transaction must begin after this has resolved. Waiting for the lock has often taken long enough. */
  async beforeBegin(): Promise<void> {
    const remainingMs = this.#calledAt + minGapMs - realNow();
    if (remainingMs > 0) await new Promise((resolve) => realSetTimeout(resolve, remainingMs));
    this.#begunAt = realNow();
  }

  /** To be called after the task: a query before it would take the snapshot, and make the task's own SET TRANSACTION fail. */
  async isOlder(trx: DoubtfulTransaction): Promise<boolean> {
    for (let probes = 0; probes < maxProbes; probes++) {
      const sentAt = realNow();
      const row: { readonly ms?: unknown } = firstRow(await trx.run(age, [])) ?? {};
      const elapsedMs = realNow() - this.#begunAt;
      const ageMs = Number(row.ms);
      if (ageMs > elapsedMs * (1 + maxDrift) + resolutionMs) return true;
      // The server read its clock some time between the request and the reply, so a slow reply proves neither.
      if (ageMs < sentAt - this.#calledAt) return false;
    }
    return false;
  }
}
