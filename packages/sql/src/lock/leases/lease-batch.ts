import { Batch, isRetryable } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";

/** What is asked of the database about leases, for one or for several at a time. */
export interface LeaseStatement<Item, Answer> {
  one(item: Item, limits: CallLimits): Promise<Answer>;
  /** Waits for nobody's row. Resolves with an answer for each item; `undefined`: it is asked for alone, which tells why. Not every database has it. */
  readonly all: ((items: readonly Item[], limits: CallLimits) => Promise<readonly (Answer | undefined)[]>) | undefined;
  /** Items share a statement only if this is the same for them. */
  alike?(item: Item): number | string;
}

interface Call<Item, Answer> {
  readonly item: Item;
  readonly limits: CallLimits;
  readonly resolve: (answer: Answer | Promise<Answer>) => void;
}

/** So many leases share a statement. */
const mostTogether = 128;
/** Calls whose deadlines are within so many ms share the earliest of them. */
const deadlineStep = 10;

/** Asks together about the leases of one process that are asked for at the same time. */
export class LeaseBatch<Item, Answer> {
  readonly #statement: LeaseStatement<Item, Answer>;
  readonly #batch = new Batch<Call<Item, Answer>>((calls) => void this.#run(calls), mostTogether);
  #unanswered = 0;

  constructor(statement: LeaseStatement<Item, Answer>) {
    this.#statement = statement;
  }

  /** Shares a statement with all that is asked in this turn of the event loop. */
  add(item: Item, limits: CallLimits): Promise<Answer> {
    return new Promise((resolve) => this.#batch.add({ item, limits, resolve }));
  }

  /** Asks at once if nobody else waits for an answer to `ask`: a caller who is alone need not wait for others. */
  ask(item: Item, limits: CallLimits): Promise<Answer> {
    if (this.#statement.all === undefined) return this.#statement.one(item, limits);
    const answer = this.#unanswered++ === 0 ? this.#statement.one(item, limits) : this.add(item, limits);
    const answered = (): void => void this.#unanswered--;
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
      // What the server refuses for one lease must not cost the others. After other trouble, core asks again for all of them together.
      (error: unknown) =>
        calls.forEach((call) => call.resolve(isRetryable(error) ? Promise.reject(error as Error) : alone(call))),
    );
  }
}
