// Checks the cost of an uncontended lock with machine-independent figures: allocations in this process, and commands
// and bytes on the server.
import { createHook } from "node:async_hooks";
import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** The limits for one `acquire` and `release`. If you raise one, explain why in the commit. */
const limits = {
  "memory: AbortControllers": 0,
  "memory: timers": 2,
  "memory: promises": 18,
  "memory: async resources": 1,
  "redis: commands": 9,
  "redis: bytes in the old generation": 2_000,
  "redis: bytes to the server": 950,
  "redis: bytes from the server": 30,
};
const pairs = 1_000;

// Run unoptimized, like a new process. That is when V8 decides permanently whether to allocate a lock's objects in the
// old generation.
setFlagsFromString("--no-opt");
setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc");

const created = { AbortControllers: 0, timers: 0, promises: 0, "async resources": 0 };
// Replace the class before dlock loads, because dlock may keep a reference to it.
globalThis.AbortController = class extends AbortController {
  constructor() {
    super();
    created.AbortControllers += 1;
  }
};
const kinds = { PROMISE: "promises", Timeout: "timers", LOCK_WAITER: "async resources" };
const hook = createHook({ init: (_, type) => void (type in kinds && (created[kinds[type]] += 1)) });
const { createLocks } = await import("@dlock/core");
const { openRedis } = await import("@dlock/testbed");

const failures = [...(await measureMemory()), ...(await measureRedis())];
process.exitCode = failures.length > 0 ? 1 : 0;

async function measureMemory() {
  const locks = await createLocks("memory:");
  await acquireAndRelease(locks, 10);
  created.AbortControllers = 0;
  hook.enable();
  await acquireAndRelease(locks, pairs);
  hook.disable();
  await locks.close();
  // The loop itself awaits two promises for each pair.
  created.promises -= 2 * pairs;
  return findExceededLimits("memory", created);
}

async function measureRedis() {
  const redis = await openRedis();
  const locks = await createLocks(redis.url);
  await acquireAndRelease(locks, 10);
  const before = await counters(redis.client);
  await acquireAndRelease(locks, pairs);
  const after = await counters(redis.client);
  const promoted = await bytesPromoted(locks);
  await locks.close();
  await redis.stop();
  const used = Object.fromEntries(Object.entries(after).map(([name, value]) => [name, value - before[name]]));
  return findExceededLimits("redis", { ...used, "bytes in the old generation": promoted });
}

async function acquireAndRelease(locks, times) {
  for (let pair = 0; pair < times; pair++) await (await locks.acquire("a key of usual length")).release();
}

/** Returns the bytes that only a full collection frees. It measures in batches that are too short to trigger one. */
async function bytesPromoted(locks) {
  const old = () => getHeapSpaceStatistics().find((space) => space.space_name === "old_space").space_used_size;
  let bytes = 0;
  for (let part = 0; part < 5; part++) {
    collect();
    bytes -= old();
    await acquireAndRelease(locks, pairs / 5);
    // An object is promoted when it survives its second minor collection.
    for (let time = 0; time < 2; time++) collect({ type: "minor" });
    bytes += old();
  }
  return bytes;
}

/** Reads the server's counters, which count a script and each command in it. */
async function counters(client) {
  const stats = await client.info("stats");
  const read = (name) => Number(new RegExp(`^${name}:(\\d+)`, "m").exec(stats)?.[1]);
  return {
    commands: read("total_commands_processed"),
    "bytes to the server": read("total_net_input_bytes"),
    "bytes from the server": read("total_net_output_bytes"),
  };
}

/** Prints each figure per lock, and returns the figures that exceed their limits. */
function findExceededLimits(where, totals) {
  const found = Object.entries(totals).map(([name, total]) => ({ name: `${where}: ${name}`, value: total / pairs }));
  for (const { name, value } of found) console.log(`${name} ${value.toFixed(1)}, at most ${limits[name]}`);
  // The tolerance allows for one-time costs, such as a renewed timer.
  return found.filter(({ name, value }) => !(value <= limits[name] + 0.5));
}
