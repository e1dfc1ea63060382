// The process that generates the load on one backend during a soak test. It replies to each message with a sample of
// its own resource usage.
import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { isLockError, type Locks } from "@dlock/core";
import { Random } from "@dlock/testbed/random";
import { type BackendEntry, openLocks } from "../workers/backend-entry.js";
import { type Operation, operations, supports } from "./operations.js";
import type { ProcessSample } from "./sample.js";

/** The settings that the process receives as its argument. */
export interface LoadConfig {
  readonly localHandoffs?: number | undefined;
  /** Each entry gets its own `Locks` instance, and the instances compete like separate processes. */
  readonly entries: readonly [BackendEntry, BackendEntry];
  /** Set in a control run, which leaks memory, a connection and a hold on this backend at every sample. */
  readonly leaksOn?: BackendEntry | undefined;
}

const config = JSON.parse(process.argv[2] ?? "") as LoadConfig;
const random = new Random(1);
/**
 * The maximum delay between a caller's attempts. With much less, all setups together would need more than two cores.
 */
const maxDelayMs = 2_000;
const leaked: unknown[] = [];
let [attempts, sections] = [0, 0];

async function work(name: string, locks: Locks, rival: Locks, supported: readonly Operation[]): Promise<never> {
  for (;;) {
    const operation = random.pick(supported);
    attempts += 1;
    // Use some keys only once, because state that leaks per key would not grow with a fixed set of keys.
    const key = random.chance(0.3) ? `attempt ${attempts}` : `${name} ${operation.name}`;
    try {
      await operation.run({ locks, rival, key, handoff });
      sections += 1;
    } catch (error) {
      // Cut links cause failures and losses.
      if (!isLockError(error) || error.code === "LOCK_CONFIG") throw error;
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
const { entries, localHandoffs } = config;
const handoff = localHandoffs === undefined ? undefined : { local: localHandoffs };
const { locks: first } = await openLocks(entries[0]);
const { locks: second } = await openLocks(entries[1]);
const isSupported = await Promise.all(operations.map((operation) => supports(entries[0], operation)));
const supported = operations.filter((_, index) => isSupported[index]);
for (const name of ["a", "b"]) {
  void work(`first ${name}`, first, second, supported);
  void work(`second ${name}`, second, first, supported);
}
