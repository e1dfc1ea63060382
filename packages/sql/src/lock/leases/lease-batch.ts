import { Batch, isRetryable } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";

/** A lease operation that can run for a single item or for a batch. */
export interface LeaseStatement<Item, Answer> {
  one(item: Item, limits: CallLimits): Promise<Answer>;
  /**
   * Runs a batch without waiting for locked rows, and resolves with one result for each item. An item whose result is
   * `undefined` is retried with `runOne`, which finds out why. Not every database supports this.
   */
  readonly all: ((items: readonly Item[], limits: CallLimits) => Promise<readonly (Answer | undefined)[]>) | undefined;
  /** Items are batched only if this returns the same value for them. */
  alike?(item: Item): number | string;
}

interface Call<Item, Answer> {
  readonly item: Item;
  readonly limits: CallLimits;
  readonly resolve: (answer: Answer | Promise<Answer>) => void;
}

const mostTogether = 128;
/** Deadlines are grouped into buckets of this size. A batch uses the earliest deadline in its bucket. */
const deadlineStep = 10;

/** Combines concurrent operations on different leases into one statement. */
export class LeaseBatch<Item, Answer> {
  readonly #statement: LeaseStatement<Item, Answer>;
  readonly #batch = new Batch<Call<Item, Answer>>((calls) => {
    void this.#run(calls);
  }, mostTogether);
  #unanswered = 0;

  constructor(statement: LeaseStatement<Item, Answer>) {
    this.#statement = statement;
  }

  /** Batches the item with all others that are added in this turn of the event loop. */
  add(item: Item, limits: CallLimits): Promise<Answer> {
    return new Promise((resolve) => this.#batch.add({ item, limits, resolve }));
  }

  /**
   * Like `add`, but sends immediately if no other `run` call is in flight, so that a lone caller pays no batching
   * delay.
   */
  ask(item: Item, limits: CallLimits): Promise<Answer> {
    if (this.#statement.all === undefined) return this.#statement.one(item, limits);
    const isAlone = this.#unanswered === 0;
    this.#unanswered += 1;
    const answer = isAlone ? this.#statement.one(item, limits) : this.add(item, limits);
    const answered = (): void => {
      this.#unanswered -= 1;
    };
    answer.then(answered, answered);
    return answer;
  }

  async #run(calls: readonly Call<Item, Answer>[]): Promise<void> {
    const groups = new Map<string, Call<Item, Answer>[]>();
    for (const call of calls) {
      const { item, limits } = call;
      const alike = `${this.#statement.alike?.(item) ?? 0} ${limits.atOnce} ${Math.floor(limits.deadline / deadlineStep)}`;
      const others = groups.get(alike);
      if (others) others.push(call);
      else groups.set(alike, [call]);
    }
    await Promise.all([...groups.values()].map((group) => this.#runGroup(group)));
  }

  async #runGroup(calls: readonly Call<Item, Answer>[]): Promise<void> {
    const [first] = calls as readonly [Call<Item, Answer>, ...Call<Item, Answer>[]];
    const alone = ({ item, limits }: Call<Item, Answer>) => this.#statement.one(item, limits);
    const { all } = this.#statement;
    if (calls.length === 1 || all === undefined) return calls.forEach((call) => call.resolve(alone(call)));
    const deadline = Math.min(...calls.map(({ limits }) => limits.deadline));
    const { slowFrom, atOnce } = first.limits;
    const items = calls.map(({ item }) => item);
    await all(items, { deadline, slowFrom, atOnce }).then(
      (answers) => calls.forEach((call, at) => call.resolve(answers[at] ?? alone(call))),
      // After a permanent error, run each item separately, so that one bad lease does not fail the others. After a
      // retryable error, core retries all of them together.
      (error: unknown) =>
        calls.forEach((call) => call.resolve(isRetryable(error) ? Promise.reject(error as Error) : alone(call))),
    );
  }
}
