import assert from "node:assert/strict";
import { type FencingToken, type LockProvider } from "@dlock/core";
import { type Claim, isRetryable } from "@dlock/core/adapter";
import { fuzzRounds, fuzzSeed } from "../fuzz/fuzz-settings.js";
import { ReferenceModel } from "./reference-model.js";
import { schedules } from "./schedule.js";
import type { Schedule } from "./schedule.js";

/** The timeout of one request. */
const timeout = 10_000;
/** How long to keep retrying when a busy machine delays the replies. */
const busyTimeout = 120_000;

/** Options of `modelCheck`. */
export interface ModelCheck {
  /** Two providers for the same backend, which stand in for two processes. */
  readonly providers: readonly [LockProvider, LockProvider];
  /** The number of schedules. Defaults to twelve per fuzz round, so `pnpm --filter scripts fuzz` runs more of them. */
  readonly count?: number | undefined;
  /** The number of schedules that run concurrently. Defaults to 16. */
  readonly atOnce?: number | undefined;
}

/**
 * Runs random schedules of readers, writers and semaphore users against both a backend and the reference model. Rejects
 * if their results differ.
 */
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
      if (step.does === "acquire") await this.#ask(step.claim);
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
    if (token !== undefined && this.#reference.holds(index)) {
      assert.equal(token, this.#tokens.get(index), `the token of claim ${index} changed`);
    } else if (token !== undefined) {
      // Shared holders may receive their grants in any order. An exclusive holder's token must be larger than every
      // earlier token and smaller than every later one.
      const alone = terms.mode === "exclusive" && terms.limit === 1;
      assert.ok(
        token > (alone ? this.#largestToken : this.#largestExclusiveToken),
        `claim ${index} got a token that is too small`,
      );
      assert.ok(!this.#seen.has(token), `claim ${index} got the token of another hold`);
      this.#seen.add(token);
      if (token > this.#largestToken) this.#largestToken = token;
      if (alone) this.#largestExclusiveToken = token;
      this.#tokens.set(index, token);
    }
    this.#reference.answered(index, terms, token !== undefined, join);
  }

  /**
   * Retries while the model expects a grant, because a backend without FIFO order may take a moment to free a released
   * lock.
   */
  async #answer(index: number, granted: boolean): Promise<FencingToken | undefined> {
    const fifo = this.#providers[0]?.guarantees.order === "fifo";
    for (const since = performance.now(); ;) {
      const token = await retryWhileBusy(() => this.#claim(index).tryAcquire(performance.now() + timeout));
      if (token !== undefined || fifo || !granted || performance.now() > since + busyTimeout) return token;
    }
  }

  async #release(index: number): Promise<void> {
    await retryWhileBusy(async () => this.#claims.get(index)?.release());
    // A claim cannot be reused, so the next step creates a new one with the same options.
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

/** Retries a request that timed out on a busy machine. This is safe because a claim's requests are idempotent. */
async function retryWhileBusy<Value>(ask: () => Promise<Value>): Promise<Value> {
  for (const since = performance.now(); ;) {
    try {
      return await ask();
    } catch (error) {
      if (!isRetryable(error) || performance.now() > since + busyTimeout) throw error;
    }
  }
}
