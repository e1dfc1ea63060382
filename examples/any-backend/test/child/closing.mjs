// Holds locks, and closes them with a time limit when its input ends. On exit, prints a report as JSON.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { releaseById } from "@dlock/core/recipes";

const [url, activity] = process.argv.slice(2);
const warnings = [];
const on = { warning: ({ code }) => warnings.push(code) };
const locks = await createLocks(url, { prefix: `${process.pid}:`, ttl: 600_000, backendTimeout: 60_000, on });
const [released, extended] = [await locks.acquire("released"), await locks.acquire("extended")];
console.log("ready");
await once(process.stdin.resume(), "end");

if (activity === "busy") {
  void Promise.allSettled([
    released.release(),
    extended.extend(),
    locks.acquire("new"),
    locks.tryAcquire("tried"),
    locks.inspect("inspected"),
    releaseById(locks, "cart", "checkout"),
  ]);
  await sleep(100);
}
const startedAt = performance.now();
await locks.close({ grace: 100, timeout: 300 });
process.on("exit", () => console.log(JSON.stringify({ exitMs: performance.now() - startedAt, warnings })));
