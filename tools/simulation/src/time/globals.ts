import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import timers from "node:timers";
import { pollDelay } from "@dlock/core/adapter";
import type { Random } from "@dlock/testbed/random";
import type { Scheduler, Timer } from "./scheduler.js";

/** Long enough for the replies that arrived during a pause to be read first, as in Node's event loop. */
const immediateMs = 0.01;

/**
 * Makes the clocks, timers and random numbers of this process those of the machine that is running, and returns the
 * function that undoes it. Nothing else may run in the process meanwhile.
 */
export function installGlobals(scheduler: Scheduler, random: Random): () => void {
  // Core spaces the polls of a process. A poll in the far future makes it forget those of the previous run.
  const restoreClock = replace(performance, { now: () => Number.MAX_SAFE_INTEGER });
  pollDelay(0);
  restoreClock();

  const setTimeout = (callback: (...args: unknown[]) => void, ms = 0, ...args: unknown[]): Timer =>
    scheduler.current.after(Math.max(1, ms), () => callback(...args));
  const restores = [
    replace(globalThis, { setTimeout, clearTimeout: (timer?: Timer) => timer?.cancel() }),
    replace(timers, { setImmediate: (callback: () => void) => scheduler.current.after(immediateMs, callback) }),
    replace(performance, { now: () => scheduler.current.now }),
    replace(Date, { now: () => Math.floor(scheduler.current.wallNow) }),
    replace(Math, { random: () => random.next() }),
    // Core compares these two to detect a suspended machine, which must not depend on the real one.
    replace(os, { uptime: () => 0 }),
    replace(process, { uptime: () => 0 }),
  ];
  syncBuiltinESMExports();
  return () => {
    for (const restore of restores) restore();
    syncBuiltinESMExports();
  };
}

function replace(target: object, fakes: object): () => void {
  const originals = Object.fromEntries(Object.keys(fakes).map((name) => [name, Reflect.get(target, name)]));
  Object.assign(target, fakes);
  return () => Object.assign(target, originals);
}

/** Resolves after `ms` on the clock of the machine that calls it. */
export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
