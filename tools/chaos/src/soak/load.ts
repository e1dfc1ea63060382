// The program that takes locks on one backend during a soak. It answers each message with a sample of itself.
import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { LockBackendError, type Locks, LockTimeoutError } from "@dlock/core";
import { Random } from "@dlock/testbed/random";
import { type BackendEntry, openLocks } from "../workers/backend-entry.js";
import { type PlanTerms, planAttempt } from "../workers/plan.js";
import type { ProcessSample } from "./sample.js";

/** Settings that the program gets when it starts. */
export interface LoadConfig extends PlanTerms {
  /** Each entry gets locks of its own, which compete as those of two processes do. */
  readonly entries: readonly BackendEntry[];
  /** The control: where it leaks memory, a connection and a hold at each sample. */
  readonly leaksOn?: BackendEntry | undefined;
}

const config = JSON.parse(process.argv[2] ?? "") as LoadConfig;
const random = new Random(1);
/** ms between two attempts of a caller, at most. With much less, all setups together need more than two processors. */
const longestPause = 2_000;
/** One signal for the whole process, as applications have it. A listener that stays on it shows in the heap. */
const { signal } = new AbortController();
const leaked: unknown[] = [];
let [attempts, sections] = [0, 0];

async function work(locks: Locks): Promise<never> {
  for (;;) {
    const { key, options, holdFor } = planAttempt(random, config);
    const owner = `attempt ${++attempts}`;
    try {
      // Whatever is kept for each key shows only with keys that never come again.
      const lock = await locks.acquire(random.chance(0.3) ? owner : key, { ...options, owner, signal });
      sections += 1;
      await sleep(holdFor);
      await lock.release();
    } catch (error) {
      // Timeouts and cut links belong to the load.
      if (!(error instanceof LockTimeoutError || error instanceof LockBackendError)) throw error;
    }
    await sleep(random.between(0, longestPause));
  }
}

async function leak(entry: BackendEntry): Promise<void> {
  const { locks } = await openLocks(entry);
  // On a busy machine this may fail. The next sample leaks again.
  leaked.push(Buffer.alloc(100_000), await locks.acquire(`leak ${leaked.length}`).catch(() => {}));
}

async function answer(): Promise<void> {
  if (config.leaksOn) await leak(config.leaksOn);
  if (!globalThis.gc) throw new Error("the heap cannot be measured without --expose-gc");
  globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  const timers = process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
  const handles = readdirSync("/dev/fd").length + timers;
  process.send?.({ heap: heapUsed + external, handles, sections } satisfies ProcessSample);
}

process.on("disconnect", () => process.exit()).on("message", () => void answer());
for (const entry of config.entries) {
  const { locks } = await openLocks(entry);
  void Promise.all([work(locks), work(locks)]);
}
