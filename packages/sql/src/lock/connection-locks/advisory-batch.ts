import { isRetryable } from "@dlock/core/adapter";
import type { Row } from "../../families/contract/database.js";
import { freeBatch, takeBatch } from "../../families/postgres/statements/advisory-locks.js";
import { storedKey } from "../../families/tables/stored-key.js";
import { afterPendingCallbacks } from "../leases/lease-batch.js";
import type { LockStep } from "./lock-primitive.js";
import type { TokenTable } from "./token-table.js";

const maxBatchSize = 128;

/** A request to acquire or release one lock. */
interface Step extends Omit<LockStep, "signal"> {
  readonly isAcquire: boolean;
  /** For an acquisition, receives the result row. */
  readonly resolve: (row: Row | undefined) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Acquires and releases the advisory locks of one session. Requests that arrive while a batch is in flight share the
 * next round trip.
 */
export class AdvisoryBatch {
  readonly #tokens: TokenTable;
  readonly #acquireSql: readonly string[];
  readonly #steps: Step[] = [];
  #isRunning = false;

  constructor(tokens: TokenTable, table: string) {
    this.#tokens = tokens;
    this.#acquireSql = takeBatch(table);
  }

  /** Queues an acquisition or a release. An acquisition resolves with its result row. */
  add({ session, target, deadline }: LockStep, isAcquire: boolean): Promise<Row | undefined> {
    return new Promise((resolve, reject) => {
      this.#steps.push({ session, target, deadline, isAcquire, resolve, reject });
      if (this.#isRunning) return;
      this.#isRunning = true;
      void this.#drain();
    });
  }

  async #drain(): Promise<void> {
    for (;;) {
      // Let the callers that got their replies from the last batch queue their next requests first.
      await afterPendingCallbacks();
      const steps = this.#steps.splice(0, maxBatchSize);
      if (steps.length === 0) break;
      await this.#run(steps);
    }
    this.#isRunning = false;
  }

  /**
   * Sends one batch and settles its steps. A retry first releases the locks that it acquires: advisory locks are
   * reentrant, so the session could otherwise hold one twice after the failed attempt.
   */
  async #run(steps: readonly Step[], isRetry = false): Promise<void> {
    const acquisitions = steps.filter(({ isAcquire }) => isAcquire);
    const releases = isRetry ? steps : steps.filter(({ isAcquire }) => !isAcquire);
    const statements = [
      ...(releases.length > 0 ? [freeBatch] : []),
      ...(acquisitions.length > 0 ? this.#acquireSql : []),
    ];
    const bindings = {
      ids: JSON.stringify(releases.map(({ target }) => target.id)),
      wanted: JSON.stringify(
        acquisitions.map(({ target: { id, key, claim, owner } }) => ({ id, key: storedKey(key), claim, owner })),
      ),
    };
    const latest = steps.reduce((a, b) => (b.deadline > a.deadline ? b : a));
    try {
      const replies = await this.#tokens.runAllOn(latest, statements, bindings);
      const rows = new Map(replies.at(-1)?.rows.map((row) => [row["claim"], row]));
      for (const { resolve, target } of steps) resolve(rows.get(target.claim));
    } catch (error) {
      await this.#retrySeparately(steps, error);
    }
  }

  /**
   * Retries the steps one by one, so that an error for one lock does not fail the others. An acquisition with a
   * retryable error is rejected instead, because its claim handles the retry.
   */
  async #retrySeparately(steps: readonly Step[], error: unknown): Promise<void> {
    for (const step of steps) {
      if (steps.length === 1 || (step.isAcquire && isRetryable(error))) step.reject(error);
      else await this.#run([step], true);
    }
  }
}
