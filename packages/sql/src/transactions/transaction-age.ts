// Avoid the global function, which an application's tests may have replaced with a fake timer.
import { setTimeout } from "node:timers";
import type { UncertainTransaction } from "../families/contract/transaction-family.js";
import { firstRow } from "../families/transport/first-row.js";

/**
 * The minimum time between the call and its BEGIN. The gap distinguishes the call's own transaction from one that began
 * just before the call.
 */
const minGapMs = 5;
/** The server's clock may count in whole milliseconds, and NTP may slew each of the two clocks by 0.05 %. */
const resolutionMs = 1;
const maxDrift = 0.001;
const maxProbes = 5;

/** Some fake timers replace the export of `node:timers` too. */
const realSetTimeout = setTimeout;

/**
 * A monotonic clock that fake timers do not stop. They stop `performance.now` but not the server's clock, which would
 * make every transaction look too old.
 */
const realNow = (): number => process.uptime() * 1_000;

const age = `SELECT CAST(1000 * extract(epoch FROM pg_catalog.clock_timestamp() - pg_catalog.transaction_timestamp()) AS text) AS ms,
  pg_catalog.concat(pg_catalog.pg_backend_pid(), ' ', extract(epoch FROM pg_catalog.transaction_timestamp())) AS id`;

/**
 * Detects on PostgreSQL that a transaction is older than the call that was supposed to begin it. That means the call
 * only created a savepoint or joined an open transaction, whichever library or wrapper was used.
 */
export class TransactionAge {
  readonly #calledAt = realNow();
  #begunAt = this.#calledAt;
  /** Identifies a transaction that seemed older than the call, but by no more than drift or a slow reply explains. */
  #suspectId: unknown;

  /** True if `isOlder` could not decide. */
  get hasSuspect(): boolean {
    return this.#suspectId !== undefined;
  }

  /** Must be awaited before BEGIN. It often resolves immediately, because acquiring the lock took long enough. */
  async beforeBegin(): Promise<void> {
    const remainingMs = this.#calledAt + minGapMs - realNow();
    if (remainingMs > 0) await new Promise((resolve) => realSetTimeout(resolve, remainingMs));
    this.#begunAt = realNow();
  }

  /**
   * Call this only after the task. An earlier query would fix the snapshot and make the task's own SET TRANSACTION
   * fail.
   */
  async isOlder(trx: UncertainTransaction): Promise<boolean> {
    for (let probes = 0; probes < maxProbes; probes++) {
      const sentAt = realNow();
      const row = await readAge(trx);
      const elapsedMs = realNow() - this.#begunAt;
      const ageMs = Number(row.ms);
      if (ageMs > elapsedMs * (1 + maxDrift) + resolutionMs) return true;
      // The server read its clock at some point between request and reply, so a slow reply is inconclusive and needs
      // another probe.
      const isNew = ageMs < sentAt - this.#calledAt && ageMs <= elapsedMs + resolutionMs;
      this.#suspectId = isNew ? undefined : row.id;
      if (isNew) return false;
    }
    return false;
  }

  /** Resolves with true if `trx` is the very transaction about which `isOlder` could not decide. */
  async isSuspect(trx: UncertainTransaction): Promise<boolean> {
    return (await readAge(trx)).id === this.#suspectId;
  }
}

async function readAge(trx: UncertainTransaction): Promise<{ readonly ms?: unknown; readonly id?: unknown }> {
  return firstRow(await trx.run(age, [])) ?? {};
}
