// Avoid the global function, which an application's tests may have replaced with a fake timer.
import { setTimeout } from "node:timers";
import type { UncertainTransaction } from "../families/contract/transaction-family.js";
import { firstRow } from "../families/transport/first-row.js";

/** The minimum time between the call and its BEGIN. */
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

/** A session and a start time together identify a transaction. */
const selectAge = `SELECT
  CAST(1000 * extract(epoch FROM pg_catalog.clock_timestamp() - pg_catalog.transaction_timestamp()) AS text) AS ms,
  pg_catalog.concat(pg_catalog.pg_backend_pid(), ' ', extract(epoch FROM pg_catalog.transaction_timestamp())) AS id`;

/**
 * Detects on PostgreSQL that `lockedTransaction` runs inside an outer transaction, whichever library or wrapper it uses.
 * An outer transaction began before the call, and the call's own transaction after it:
 *
 *     outer BEGIN ... call ... gap ... own BEGIN ... task ... probe sent ... reply
 *
 * 1. `waitBeforeBegin` leaves the gap, so that the two cases differ by more than the resolution of the clocks.
 * 2. `detectNesting` asks the server for the age of the transaction, and compares it with the time that has passed here.
 * 3. A slow reply, or clock drift during a long task, can hide the gap. The caller then begins another transaction after
 *    the COMMIT. If `isSameTransaction` says that it is still the first, that one was an outer transaction.
 */
export class TransactionAge {
  readonly #calledAt = realNow();
  #begunAt = this.#calledAt;
  /** Identifies the transaction about which step 2 could not decide. */
  #undecidedId: unknown;

  /** Whether step 3 is needed. */
  get isUndecided(): boolean {
    return this.#undecidedId !== undefined;
  }

  /** This often resolves immediately, because acquiring the lock took long enough. */
  async waitBeforeBegin(): Promise<void> {
    const remainingMs = this.#calledAt + minGapMs - realNow();
    if (remainingMs > 0) await new Promise((resolve) => realSetTimeout(resolve, remainingMs));
    this.#begunAt = realNow();
  }

  /**
   * Resolves with true if the transaction is certainly an outer one. Call this only after the task: an earlier query
   * would fix the snapshot and make the task's own SET TRANSACTION fail.
   */
  async detectNesting(trx: UncertainTransaction): Promise<boolean> {
    for (let probes = 0; probes < maxProbes; probes++) {
      const sentAt = realNow();
      const { ms, id } = await readAge(trx);
      const verdict = this.#classify(Number(ms), sentAt, realNow());
      if (verdict === "outer") return true;
      if (verdict === "own") {
        this.#undecidedId = undefined;
        return false;
      }
      this.#undecidedId = id;
    }
    return false;
  }

  async isSameTransaction(trx: UncertainTransaction): Promise<boolean> {
    return (await readAge(trx)).id === this.#undecidedId;
  }

  /** The server measured `ageMs` at an unknown moment between `sentAt` and `repliedAt`. */
  #classify(ageMs: number, sentAt: number, repliedAt: number): "own" | "outer" | "undecided" {
    const maxOwnAgeMs = repliedAt - this.#begunAt;
    const minOuterAgeMs = sentAt - this.#calledAt;
    if (ageMs > maxOwnAgeMs * (1 + maxDrift) + resolutionMs) return "outer";
    if (ageMs < minOuterAgeMs && ageMs <= maxOwnAgeMs + resolutionMs) return "own";
    return "undecided";
  }
}

async function readAge(trx: UncertainTransaction): Promise<{ readonly ms?: unknown; readonly id?: unknown }> {
  return firstRow(await trx.run(selectAge, [])) ?? {};
}
