// The process that generates the load on one backend during a soak test. It replies to each message with a sample of
// its own resource usage.
import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { LockBackendError, type Locks, LockTimeoutError } from "@dlock/core";
import { Random } from "@dlock/testbed/random";
import { type BackendEntry, openLocks } from "../workers/backend-entry.js";
import { type PlanSettings, planAttempt } from "../workers/plan.js";
import type { ProcessSample } from "./sample.js";

/** The settings that the process receives as its argument. */
export interface LoadConfig extends PlanSettings {
  /** Each entry gets its own `Locks` instance, and the instances compete like separate processes. */
  readonly entries: readonly BackendEntry[];
  /** Set in a control run, which leaks memory, a connection and a hold on this backend at every sample. */
  readonly leaksOn?: BackendEntry | undefined;
}

const config = JSON.parse(process.argv[2] ?? "") as LoadConfig;
const random = new Random(1);
/**
 * The maximum delay between a caller's attempts. With much less, all setups together would need more than two cores.
 */
const maxDelayMs = 2_000;
/** One signal for the whole process, as in a typical application. A leaked listener shows up in the heap. */
const { signal } = new AbortController();
const leaked: unknown[] = [];
let [attempts, sections] = [0, 0];

async function work(locks: Locks): Promise<never> {
  for (;;) {
    const { key, options, holdMs } = planAttempt(random, config);
    attempts += 1;
    const owner = `attempt ${attempts}`;
    try {
      // Use some keys only once, because state that leaks per key would not grow with a fixed set of keys.
      const lock = await locks.acquire(random.chance(0.3) ? owner : key, { ...options, owner, signal });
      sections += 1;
      await sleep(holdMs);
      await lock.release();
    } catch (error) {
      // Timeouts and cut links are expected under this load.
      if (!(error instanceof LockTimeoutError || error instanceof LockBackendError)) throw error;
    }
    await sleep(random.between(0, maxDelayMs));
  }
}

async function leak(entry: BackendEntry): Promise<void> {
  const { locks } = await openLocks(entry);
  // The acquisition may fail on a busy machine. That is harmless, because the next sample leaks again.
  leaked.push(Buffer.alloc(100_000), await locks.acquire(`leak ${leaked.length}`).catch(() => {}));
}

async function sendSample(): Promise<void> {
  if (config.leaksOn) await leak(config.leaksOn);
  if (!globalThis.gc) throw new Error("Cannot measure the heap. Start Node with --expose-gc.");
  globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  const timers = process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
  const handles = readdirSync("/dev/fd").length + timers;
  process.send?.({ heap: heapUsed + external, handles, sections } satisfies ProcessSample);
}

process.on("disconnect", () => process.exit()).on("message", () => void sendSample());
for (const entry of config.entries) {
  const { locks } = await openLocks(entry);
  void Promise.all([work(locks), work(locks)]);
}
