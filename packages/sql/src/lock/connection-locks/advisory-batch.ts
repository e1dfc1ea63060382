import { isRetryable } from "@dlock/core/adapter";
import type { Row } from "../../families/contract/database.js";
import { storedKey } from "../../families/tables/stored-key.js";
import { turnEnd } from "../leases/turn-end.js";
import type { LockStep } from "./lock-primitive.js";
import type { TokenTable } from "./token-table.js";

/** Locks in one request, at most. */
const mostTogether = 128;

/** A lock to take or to free. */
interface Step extends Omit<LockStep, "signal"> {
  readonly takes: boolean;
  /** Gets the row about a lock to take. */
  readonly resolve: (row: Row | undefined) => void;
  readonly reject: (error: unknown) => void;
}

/** Takes and frees the advisory locks of one session. All that is asked for until the server answers shares the next round trip. */
export class AdvisoryBatch {
  readonly #tokens: TokenTable;
  readonly #free: string;
  readonly #take: readonly string[];
  #steps: Step[] = [];
  #busy = false;

  /** `free` and `take` are as `TogetherStatements` says. */
  constructor(tokens: TokenTable, free: string, take: readonly string[]) {
    this.#tokens = tokens;
    this.#free = free;
    this.#take = take;
  }

  /** Takes or frees a lock. Resolves with the row about a lock to take. */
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
      // Callers that were answered together ask together.
      await turnEnd();
      const steps = this.#steps.splice(0, mostTogether);
      if (steps.length === 0) break;
      await this.#run(steps);
    }
    this.#busy = false;
  }

  /** Settles each step. `again`: the session may have the locks that are to be taken from an attempt that failed, and would have them twice. */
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

  /** What the server refuses for one lock must not cost the others. After other trouble, each claim knows what to do. */
  async #failed(steps: readonly Step[], error: unknown): Promise<void> {
    for (const step of steps) {
      if (steps.length === 1 || (step.takes && isRetryable(error))) step.reject(error);
      else await this.#run([step], true);
    }
  }
}
