import type { LockError, LockProvider } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { type Faults, faulty, never, sleep } from "../../support.js";

const tickMs = 20;

/** A server that works off its requests in order at a fixed rate, even those whose callers have given up. */
export class LimitedServer {
  /** The same locks, without a limit or a delay. */
  readonly direct: LockProvider = memoryProvider();
  readonly provider: LockProvider;
  /** The key of each attempt and each release, in the order in which they were sent. */
  readonly attempts: string[] = [];
  readonly releases: string[] = [];
  requestsPerSecond: number;
  roundTripMs: number;
  /** What the provider declares. */
  maxInFlight: number | undefined = 64;
  peakInFlight = 0;
  /** While this is set, requests get no reply, or this error. */
  outage: "silent" | Error | undefined;
  readonly #ticks = new Map<number, Promise<void>>();
  #inFlight = 0;
  #busyUntil = 0;

  constructor(requestsPerSecond: number, roundTripMs = 2, faults: Faults = {}) {
    this.requestsPerSecond = requestsPerSecond;
    this.roundTripMs = roundTripMs;
    const limited: Faults = {
      tryAcquire: (inner, _, { key }) => {
        this.attempts.push(key);
        return this.serve(inner);
      },
      release: (inner, { key }) => {
        this.releases.push(key);
        return this.serve(inner);
      },
      renew: (inner) => this.serve(inner),
    };
    this.provider = { ...faulty({ ...limited, ...faults }, this.direct), maxInFlightFor: () => this.maxInFlight };
  }

  freeze(ms: number): void {
    this.#busyUntil = Math.max(this.#busyUntil, performance.now()) + ms;
  }

  async serve<Reply>(request: () => Promise<Reply>): Promise<Reply> {
    if (this.outage === "silent") return never();
    if (this.outage !== undefined) throw this.outage;
    this.#inFlight += 1;
    this.peakInFlight = Math.max(this.peakInFlight, this.#inFlight);
    this.freeze(1_000 / this.requestsPerSecond);
    await this.#sleepUntil(this.#busyUntil + this.roundTripMs);
    this.#inFlight -= 1;
    return request();
  }

  /** Replies share their timers, because each step of the fake clock scans all timers. */
  #sleepUntil(time: number): Promise<void> {
    const tick = Math.ceil(time / tickMs) * tickMs;
    const reached = this.#ticks.get(tick) ?? sleep(tick - performance.now());
    this.#ticks.set(tick, reached);
    return reached;
  }
}

export function keysOf(count: number, prefix = "key"): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}:${index}`);
}

export async function errorsOf(calls: readonly Promise<unknown>[]): Promise<LockError[]> {
  const outcomes = await Promise.allSettled(calls);
  return outcomes.flatMap((outcome) => (outcome.status === "rejected" ? [outcome.reason as LockError] : []));
}

/** Makes `rates[n]` calls in second `n`, without waiting for them. Returns the successes in each second. */
export async function callAtRates(
  rates: readonly number[],
  call: (index: number) => Promise<unknown>,
): Promise<{ successes: number[]; errors: LockError[] }> {
  const since = performance.now();
  const seconds: number[] = [];
  const errors: LockError[] = [];
  const calls: Promise<unknown>[] = [];
  const count = (): number => seconds.push(Math.floor((performance.now() - since) / 1_000));
  for (const rate of rates) {
    for (let step = 0; step < 10; step++) {
      for (let made = 0; made < rate / 10; made++) {
        calls.push(call(calls.length).then(count, (error: LockError) => errors.push(error)));
      }
      await sleep(100);
    }
  }
  await Promise.all(calls);
  return { successes: rates.map((_, second) => seconds.filter((each) => each === second).length), errors };
}
