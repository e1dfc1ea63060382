import assert from "node:assert/strict";
import { type FencingToken, type LockProvider } from "@dlock/core";
import { type Claim, isRetryable } from "@dlock/core/adapter";
import { fuzzRounds, fuzzSeed } from "../fuzz/fuzz-settings.js";
import { ReferenceModel } from "./reference-model.js";
import { schedules } from "./schedule.js";
import type { Schedule } from "./schedule.js";

/** Time in ms for one answer; below, the time for all attempts when a busy machine delays the answers. */
const timeout = 10_000;
const busyTimeout = 120_000;

/** Options of `modelCheck`. */
export interface ModelCheck {
  /** Two providers of the same backend, as two processes would have them. */
  readonly providers: readonly [LockProvider, LockProvider];
  /** Number of schedules. Default: twelve for each round of the fuzz, so that `pnpm --filter scripts fuzz` runs more. */
  readonly count?: number | undefined;
  /** Number of schedules that run at the same time; default 16. */
  readonly atOnce?: number | undefined;
}

/** Runs random schedules of readers, writers and semaphore users on a backend and on the reference model. Rejects if their answers differ. */
export async function modelCheck({ providers, count = 12 * fuzzRounds, atOnce = 16 }: ModelCheck): Promise<void> {
  const semaphores = providers[0].guarantees.modes.includes("semaphore");
  const waiting = [...schedules(count, fuzzSeed, semaphores).entries()];
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [index, schedule] = next;
      const run = new ScheduleRun(providers, schedule, `model-${fuzzSeed}-${index}`);
      try {
        await run.run();
      } catch (error) {
        waiting.length = 0;
        const shown = JSON.stringify({ seed: fuzzSeed, index, ...schedule, steps: run.done });
        throw new Error(`the backend and the model differ: ${(error as Error).message}\n${shown}`, { cause: error });
      } finally {
        await run.end();
      }
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
}

class ScheduleRun {
  readonly done: unknown[] = [];
  readonly #providers: readonly LockProvider[];
  readonly #schedule: Schedule;
  readonly #key: string;
  readonly #reference: ReferenceModel;
  readonly #claims = new Map<number, Claim>();
  readonly #tokens = new Map<number, FencingToken>();
  readonly #seen = new Set<FencingToken>();
  #largestToken = 0n;
  #largestExclusiveToken = 0n;

  constructor(providers: readonly LockProvider[], schedule: Schedule, key: string) {
    this.#providers = providers;
    this.#schedule = schedule;
    this.#key = key;
    this.#reference = new ReferenceModel(providers[0]?.guarantees.order === "fifo");
  }

  async run(): Promise<void> {
    for (const step of this.#schedule.steps) {
      this.done.push(step);
      if (step.does === "ask") await this.#ask(step.claim);
      else if (step.does === "release") await this.#release(step.claim);
      else await this.#downgrade(step.claim);
    }
  }

  async end(): Promise<void> {
    await Promise.all([...this.#claims.values()].map((claim) => retryWhileBusy(() => claim.release())));
  }

  async #ask(index: number): Promise<void> {
    const { join, ...terms } = this.#schedule.claims[index] as Schedule["claims"][number];
    const expected = this.#reference.expect(index, terms);
    const token = await this.#answer(index, expected === "granted");
    this.done.push(token === undefined ? "refused" : "granted");
    if (expected !== "either") assert.equal(token === undefined ? "refused" : "granted", expected, `claim ${index}`);
    if (token !== undefined && this.#reference.holds(index)) assert.equal(token, this.#tokens.get(index), "its token");
    else if (token !== undefined) {
      // Shared holders may learn of their grants in any order. An exclusive holder has a larger token than all before it, and a smaller one than
      // all after it.
      const alone = terms.mode === "exclusive" && terms.limit === 1;
      assert.ok(
        token > (alone ? this.#largestToken : this.#largestExclusiveToken),
        `claim ${index} got too small a token`,
      );
      assert.ok(!this.#seen.has(token), `claim ${index} got the token of another hold`);
      this.#seen.add(token);
      if (token > this.#largestToken) this.#largestToken = token;
      if (alone) this.#largestExclusiveToken = token;
      this.#tokens.set(index, token);
    }
    this.#reference.answered(index, terms, token !== undefined, join);
  }

  /** In a backend without fifo order, a released lock may take a moment until a claim gets it. So it is asked again where the model grants. */
  async #answer(index: number, granted: boolean): Promise<FencingToken | undefined> {
    const fifo = this.#providers[0]?.guarantees.order === "fifo";
    for (const since = performance.now(); ;) {
      const token = await retryWhileBusy(() => this.#claim(index).tryAcquire(performance.now() + timeout));
      if (token !== undefined || fifo || !granted || performance.now() > since + busyTimeout) return token;
    }
  }

  async #release(index: number): Promise<void> {
    await retryWhileBusy(async () => this.#claims.get(index)?.release());
    // A claim is used only once: the next step makes a new claim on the same terms.
    this.#claims.delete(index);
    this.#reference.released(index);
  }

  async #downgrade(index: number): Promise<void> {
    const { limit } = this.#schedule.claims[index] as Schedule["claims"][number];
    const downgrade = this.#claims.get(index)?.downgrade;
    if (downgrade === undefined || limit !== 1 || !this.#reference.holds(index)) return;
    const downgraded = await retryWhileBusy(async () => this.#claims.get(index)?.downgrade?.());
    assert.equal(downgraded, true, `the downgrade of claim ${index}`);
    this.#reference.downgraded(index);
  }

  #claim(index: number): Claim {
    const known = this.#claims.get(index);
    if (known !== undefined) return known;
    const { peer, ...terms } = this.#schedule.claims[index] as Schedule["claims"][number];
    const request = { key: this.#key, id: crypto.randomUUID(), owner: `claim ${index}`, ttl: 60_000, ...terms };
    const claim = (this.#providers[peer] as LockProvider).claim(request);
    this.#claims.set(index, claim);
    return claim;
  }
}

/** Repeats a request whose answer a busy machine has delayed too long. The same claim gets the same answer when it asks again. */
async function retryWhileBusy<Value>(ask: () => Promise<Value>): Promise<Value> {
  for (const since = performance.now(); ;) {
    try {
      return await ask();
    } catch (error) {
      if (!isRetryable(error) || performance.now() > since + busyTimeout) throw error;
    }
  }
}
