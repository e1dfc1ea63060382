import { delay, monotonicNow, PlainSignal } from "@dlock/core/adapter";
import type { CallLimits } from "../../families/contract/database.js";

interface Call<Item, Answer> {
  readonly item: Item;
  readonly limits: CallLimits;
  resolve(answer: Answer): void;
  reject(error: unknown): void;
}

const mostTogether = 1_024;
/** The next batch waits at most this long for the previous reply, which may never arrive. */
const slow = 250;

/**
 * Sends one request at a time for each key, and batches the calls that arrive in the meantime. Each request locks the
 * key's row, so concurrent requests would only wait for each other.
 */
export class KeyBatch<Item, Answer> {
  readonly #ask: (items: readonly Item[], limits: CallLimits) => Promise<readonly Answer[]>;
  readonly #waiting = new Map<string, Call<Item, Answer>[]>();

  /** `runBatch` must resolve with one result for each item. */
  constructor(ask: (items: readonly Item[], limits: CallLimits) => Promise<readonly Answer[]>) {
    this.#ask = ask;
  }

  /**
   * Calls are batched only if they have the same `groupKey`, which consists of the lock key and any options that must
   * match.
   */
  add(alike: string, item: Item, limits: CallLimits): Promise<Answer> {
    return new Promise((resolve, reject) => {
      const waiting = this.#waiting.get(alike);
      const call = { item, limits, resolve, reject };
      if (waiting !== undefined) {
        waiting.push(call);
        return;
      }
      this.#waiting.set(alike, [call]);
      void this.#serve(alike);
    });
  }

  async #serve(alike: string): Promise<void> {
    for (;;) {
      const [first, ...others] = this.#waiting.get(alike) ?? [];
      if (first === undefined) break;
      const { deadline } = first.limits;
      // A batch uses its earliest deadline, so combine only calls that lose little time by that.
      const little = Math.max(0, deadline - monotonicNow()) / 8;
      const together = [first];
      const later: Call<Item, Answer>[] = [];
      for (const call of others) {
        const isAlike = Math.abs(call.limits.deadline - deadline) <= little;
        if (isAlike && together.length < mostTogether) together.push(call);
        else later.push(call);
      }
      this.#waiting.set(alike, later);
      const answered = new PlainSignal();
      void this.#send(together).then(() => answered.abort("answered"));
      await delay(slow, { signal: answered.signal, background: true });
    }
    this.#waiting.delete(alike);
  }

  /** Never rejects. */
  async #send(calls: readonly Call<Item, Answer>[]): Promise<void> {
    const deadline = Math.min(...calls.map(({ limits }) => limits.deadline));
    const limits = calls.length === 1 ? calls[0]?.limits : undefined;
    try {
      const answers = await this.#ask(
        calls.map(({ item }) => item),
        limits ?? { deadline },
      );
      calls.forEach((call, at) => call.resolve(answers[at] as Answer));
    } catch (error) {
      for (const call of calls) call.reject(error);
    }
  }
}
