import assert from "node:assert/strict";
import { type FencingToken, type LockProvider } from "@dlock/core";
import { type Claim, isRetryable } from "@dlock/core/adapter";
import { fuzzRounds, fuzzSeed } from "../fuzz/fuzz.js";
import { ReferenceModel } from "./reference-model.js";
import { schedules } from "./schedule.js";
import type { Schedule } from "./schedule.js";

/** The timeout of one request. */
const requestTimeoutMs = 10_000;
/** How long to keep retrying when a busy machine delays the replies. */
const retryTimeoutMs = 120_000;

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
  const hasSemaphores = providers[0].guarantees.modes.includes("semaphore");
  const remaining = [...(await schedules(count, fuzzSeed, hasSemaphores)).entries()];
  const work = async (): Promise<void> => {
    for (let next = remaining.shift(); next !== undefined; next = remaining.shift()) {
      const [index, schedule] = next;
      const run = new ScheduleRun(providers, schedule, `model-${fuzzSeed}-${index}`);
      try {
        await run.run();
      } catch (error) {
        remaining.length = 0;
        const reproduction = JSON.stringify({ seed: fuzzSeed, index, ...schedule, steps: run.history });
        throw new Error(`the backend and the model differ: ${(error as Error).message}\n${reproduction}`, {
          cause: error,
        });
      } finally {
        await run.end();
      }
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
}

class ScheduleRun {
  readonly history: unknown[] = [];
  readonly #providers: readonly LockProvider[];
  readonly #schedule: Schedule;
  readonly #key: string;
  readonly #reference: ReferenceModel;
  readonly #claims = new Map<number, Claim>();
  readonly #tokens = new Map<number, FencingToken>();
  readonly #seen = new Set<FencingToken>();
  #maxToken = 0n;
  #maxExclusiveToken = 0n;

  constructor(providers: readonly LockProvider[], schedule: Schedule, key: string) {
    this.#providers = providers;
    this.#schedule = schedule;
    this.#key = key;
    this.#reference = new ReferenceModel(providers[0]?.guarantees.order === "fifo");
  }

  async run(): Promise<void> {
    for (const step of this.#schedule.steps) {
      this.history.push(step);
      if (step.action === "acquire") await this.#attempt(step.claim);
      else if (step.action === "release") await this.#release(step.claim);
      else await this.#downgrade(step.claim);
    }
  }

  async end(): Promise<void> {
    await Promise.all([...this.#claims.values()].map((claim) => retryWhileBusy(() => claim.release())));
  }

  async #attempt(index: number): Promise<void> {
    const { join, ...options } = this.#schedule.claims[index] as Schedule["claims"][number];
    const expected = this.#reference.expect(index, options);
    const token = await this.#tryAcquire(index, expected === "granted");
    this.history.push(token === undefined ? "refused" : "granted");
    if (expected !== "either") assert.equal(token === undefined ? "refused" : "granted", expected, `claim ${index}`);
    if (token !== undefined && this.#reference.holds(index)) {
      assert.equal(token, this.#tokens.get(index), `the token of claim ${index} changed`);
    } else if (token !== undefined) {
      // Shared holders may receive their grants in any order. An exclusive holder's token must be larger than every
      // earlier token and smaller than every later one.
      const isExclusive = options.mode === "exclusive" && options.limit === 1;
      assert.ok(
        token > (isExclusive ? this.#maxToken : this.#maxExclusiveToken),
        `claim ${index} got a token that is too small`,
      );
      assert.ok(!this.#seen.has(token), `claim ${index} got the token of another hold`);
      this.#seen.add(token);
      if (token > this.#maxToken) this.#maxToken = token;
      if (isExclusive) this.#maxExclusiveToken = token;
      this.#tokens.set(index, token);
    }
    this.#reference.recordAttempt(index, options, token !== undefined, join);
  }

  /**
   * Retries while the model expects a grant, because a backend without FIFO order may take a moment to free a released
   * lock.
   */
  async #tryAcquire(index: number, expectsGrant: boolean): Promise<FencingToken | undefined> {
    const isFifo = this.#providers[0]?.guarantees.order === "fifo";
    for (const since = performance.now(); ;) {
      const token = await retryWhileBusy(() => this.#claim(index).tryAcquire(performance.now() + requestTimeoutMs));
      if (token !== undefined || isFifo || !expectsGrant || performance.now() > since + retryTimeoutMs) return token;
    }
  }

  async #release(index: number): Promise<void> {
    await retryWhileBusy(async () => this.#claims.get(index)?.release());
    // A claim cannot be reused, so the next step creates a new one with the same options.
    this.#claims.delete(index);
    this.#reference.recordRelease(index);
  }

  async #downgrade(index: number): Promise<void> {
    const { limit } = this.#schedule.claims[index] as Schedule["claims"][number];
    const downgrade = this.#claims.get(index)?.downgrade;
    if (downgrade === undefined || limit !== 1 || !this.#reference.holds(index)) return;
    const downgraded = await retryWhileBusy(async () => this.#claims.get(index)?.downgrade?.());
    assert.equal(downgraded, true, `the downgrade of claim ${index}`);
    this.#reference.recordDowngrade(index);
  }

  #claim(index: number): Claim {
    const existing = this.#claims.get(index);
    if (existing !== undefined) return existing;
    const { peer, ...options } = this.#schedule.claims[index] as Schedule["claims"][number];
    const request = { key: this.#key, id: crypto.randomUUID(), owner: `claim ${index}`, ttl: 60_000, ...options };
    const claim = (this.#providers[peer] as LockProvider).claim(request);
    this.#claims.set(index, claim);
    return claim;
  }
}

/** Retries a request that timed out on a busy machine. This is safe because a claim's requests are idempotent. */
async function retryWhileBusy<Value>(request: () => Promise<Value>): Promise<Value> {
  for (const since = performance.now(); ;) {
    try {
      return await request();
    } catch (error) {
      if (!isRetryable(error) || performance.now() > since + retryTimeoutMs) throw error;
    }
  }
}
