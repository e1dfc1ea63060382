// Three instances of a service wake up every second. On each tick, only one of them runs the job.
import cluster from "node:cluster";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { lockUrl } from "./lock-url.js";

const periodMs = 1_000;
const ticks = 3;

async function work(instance: string): Promise<void> {
  const locks = await createLocks(lockUrl);
  const first = Math.ceil(Date.now() / periodMs) * periodMs;
  for (let due = first; due < first + ticks * periodMs; due += periodMs) {
    await sleep(Math.max(0, due - Date.now()));
    // Build the key from the scheduled time, not the current time, because timers can fire late or early.
    const time = new Date(due).toISOString().slice(0, 19);
    // The lock is kept for a minute, so an instance that wakes up late does not run the job again.
    const options = { ttl: 10_000, atLeast: 60_000 };
    await once(locks, `report:${time}`, options, () => console.log(`${time} ${instance} sends the report`));
  }
  await locks.close();
}

if (cluster.isPrimary) {
  for (const name of ["instance 1", "instance 2", "instance 3"]) cluster.fork({ INSTANCE: name });
} else {
  await work(process.env["INSTANCE"] ?? "");
  process.disconnect();
}
