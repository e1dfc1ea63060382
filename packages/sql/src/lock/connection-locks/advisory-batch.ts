import { isRetryable } from "@dlock/core/adapter";
import type { Row } from "../../families/contract/database.js";
import { storedKey } from "../../families/tables/stored-key.js";
import { turnEnd } from "../leases/turn-end.js";
import type { LockStep } from "./lock-primitive.js";
import type { TokenTable } from "./token-table.js";

const mostTogether = 128;

/** A request to acquire or release one lock. */
interface Step extends Omit<LockStep, "signal"> {
  readonly takes: boolean;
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
  readonly #free: string;
  readonly #take: readonly string[];
  readonly #steps: Step[] = [];
  #busy = false;

  /** `releaseSql` and `acquireSql` are the family's statements for releasing and acquiring several locks together. */
  constructor(tokens: TokenTable, free: string, take: readonly string[]) {
    this.#tokens = tokens;
    this.#free = free;
    this.#take = take;
  }

  /** Queues an acquisition or a release. An acquisition resolves with its result row. */
  add({ session, wanted, deadline }: LockStep, takes: boolean): Promise<Row | undefined> {
    return new Promise((resolve, reject) => {
      this.#steps.push({ session, wanted, deadline, takes, resolve, reject });
      if (this.#busy) return;
      this.#busy = true;
      void this.#runAll();
    });
  }

  async #runAll(): Promise<void> {
    for (;;) {
      // Let the callers that got their replies from the last batch queue their next requests first.
      await turnEnd();
      const steps = this.#steps.splice(0, mostTogether);
      if (steps.length === 0) break;
      await this.#run(steps);
    }
    this.#busy = false;
  }

  /**
   * Sends one batch and settles its steps. A retry first releases the locks that it acquires: advisory locks are
   * reentrant, so the session could otherwise hold one twice after the failed attempt.
   */
  async #run(steps: readonly Step[], again = false): Promise<void> {
    const taking = steps.filter(({ takes }) => takes);
    const freeing = again ? steps : steps.filter(({ takes }) => !takes);
    const statements = [...(freeing.length > 0 ? [this.#free] : []), ...(taking.length > 0 ? this.#take : [])];
    const bindings = {
      ids: JSON.stringify(freeing.map(({ wanted }) => wanted.id)),
      wanted: JSON.stringify(
        taking.map(({ wanted: { id, key, claim, owner } }) => ({ id, key: storedKey(key), claim, owner })),
      ),
    };
    const latest = steps.reduce((one, other) => (other.deadline > one.deadline ? other : one));
    try {
      const replies = await this.#tokens.runAllOn(latest, statements, bindings);
      const rows = new Map(replies.at(-1)?.rows.map((row) => [row["claim"], row]));
      for (const { resolve, wanted } of steps) resolve(rows.get(wanted.claim));
    } catch (error) {
      await this.#failed(steps, error);
    }
  }

  /**
   * Retries the steps one by one, so that an error for one lock does not fail the others. An acquisition with a
   * retryable error is rejected instead, because its claim handles the retry.
   */
  async #failed(steps: readonly Step[], error: unknown): Promise<void> {
    for (const step of steps) {
      if (steps.length === 1 || (step.takes && isRetryable(error))) step.reject(error);
      else await this.#run([step], true);
    }
  }
}
