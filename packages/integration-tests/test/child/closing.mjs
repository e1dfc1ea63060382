// Holds locks, and closes them with a time limit when its input ends. On exit, prints a report as JSON.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { acquireById, createTicket, leader, once as runOnce, releaseById } from "@dlock/core/recipes";

const [backend, activity] = process.argv.slice(2);
const warnings = [];
const on = { warning: ({ code }) => warnings.push(code) };
const locks = await createLocks(JSON.parse(backend), {
  prefix: `${process.pid}:`,
  ttl: 600_000,
  backendTimeout: 60_000,
  on,
});
const [released, extended] = [await locks.acquire("released"), await locks.acquire("extended")];
const transferred = await locks.acquire("transferred");
const inputEnded = once(process.stdin.resume(), "end");
if (activity === "busy") {
  await new Promise((onStart, onError) => {
    runOnce(locks, "finishing job", { every: 3_600_000 }, () => {
      onStart();
      return inputEnded;
    }).catch(onError);
  });
}
console.log("ready");
await inputEnded;

if (activity === "busy") {
  void Promise.allSettled([
    released.release(),
    extended.extend(),
    locks.acquire("new"),
    locks.tryAcquire("tried"),
    locks.inspect("inspected"),
    locks.forceRelease("forced", { any: true }),
    runOnce(locks, "new job", { every: 3_600_000 }, () => {}),
    leader(locks, "leader").terms().next(),
    createTicket(transferred, { ttl: 60_000 }),
    acquireById(locks, "new cart", "checkout", { ttl: 60_000 }),
    releaseById(locks, "cart", "checkout"),
  ]);
  await sleep(100);
}
const startedAt = performance.now();
await locks.close({ grace: 100, timeout: 300 });
process.on("exit", () => console.log(JSON.stringify({ exitMs: performance.now() - startedAt, warnings })));
