import { setTimeout as sleep } from "node:timers/promises";
import { test } from "vitest";
import { fleet } from "./fleet.js";

test.concurrent.for(["nest", "node-cron", "croner", "node-schedule", "toad-scheduler"])(
  "%s: an instance skips the ticks that another one holds, runs the next, and finishes it after SIGTERM",
  async (scheduler, context) => {
    const { expect } = context;
    const { locks, start } = await fleet(context);
    const other = await locks.acquire("report");
    const instance = await start(scheduler === "nest" ? "../dist/nest.js" : `../src/${scheduler}.ts`);
    await sleep(2_500);
    const released = Date.now();
    await other.release();

    const begins = await instance.line();
    instance.child.kill("SIGTERM");
    expect(begins).toContain("begins");
    expect(Date.parse(begins.split(" ")[0]!)).toBeGreaterThanOrEqual(released);
    expect(await instance.line()).toContain("ends");
    // A one-second stall of the machine can cost the lock. That is reported, and the scheduler may warn about it.
    expect(await instance.errors()).not.toMatch(/LockClosedError|LockConfigError|TypeError/);
  },
);
