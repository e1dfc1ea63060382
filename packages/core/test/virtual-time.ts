import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import { pollDelay } from "@dlock/core/adapter";
import { afterEach, aroundEach, beforeEach, vi } from "vitest";

/** The members of the clock behind Vitest's fake timers that Vitest does not offer itself. */
interface FakeClock {
  tickMode: { mode: string };
  setTickMode(config: { mode: string }): void;
  countTimers(): number;
  next(): void;
  jump(ms: number): void;
}

/** Turns of the real event loop between two timers, in which promises and real immediates settle. */
const turns = 3;
/** Code that reads the clock this often within one turn is waiting for it in a loop. */
const maxReadsPerTurn = 20_000;
const busyReadMs = 0.05;

const real = { setTimeout, setInterval, setImmediate };
/** The test in whose course something runs. */
const ownTest = new AsyncLocalStorage<object>();
/** The time that has passed in a stall, and that the timers have not seen yet. */
let stalledMs = 0;
let reads = 0;

/**
 * Runs the tests beside it in virtual time, with a seeded `Math.random`. The time stands still while anything runs, and
 * jumps to the next timer when everything waits. So a busy machine changes nothing, and a wait takes no time. It is not
 * for tests that wait for a server, a file or another process.
 */
export function useVirtualTime(): void {
  let current: object | undefined;
  let restores: (() => void)[] = [];
  let fakeDate = Date;
  aroundEach((runTest) => {
    current = {};
    return ownTest.run(current, runTest);
  });
  beforeEach(() => {
    const test = current;
    vi.useFakeTimers({ shouldClearNativeTimers: true });
    const { clock } = setTimeout as typeof setTimeout & { clock: FakeClock };
    fakeDate = Date;
    const now = performance.now.bind(performance);
    const isOwn = (): boolean => ownTest.getStore() === test;
    routeTimers(isOwn);
    forgetPolls();
    const [random, realRandom] = [seededRandom(), Math.random];
    restores = [
      replace(Math, "random", () => (isOwn() ? random() : realRandom())),
      replace(AbortSignal, "timeout", timeoutSignal),
      replace(performance, "now", () => now() + readStall()),
      drive(clock),
    ];
  });
  afterEach(() => {
    vi.restoreAllMocks();
    for (const restore of restores) restore();
    stalledMs = 0;
    // The library deletes `Date` altogether if a test has put another one in the place of its fake.
    if (vi.isFakeTimers()) globalThis.Date = fakeDate;
    vi.useRealTimers();
  });
}

/** Lets time pass in which no timer fires, as when the event loop is blocked. */
export function stall(ms: number): void {
  stalledMs += ms;
}

/**
 * Core spaces the polls of a process, and the clock starts at zero again. A poll in the far future makes it forget the
 * others.
 */
function forgetPolls(): void {
  const restore = replace(performance, "now", () => Number.MAX_SAFE_INTEGER);
  pollDelay(0);
  restore();
}

function readStall(): number {
  reads += 1;
  if (reads > maxReadsPerTurn) stall(busyReadMs);
  return stalledMs;
}

/** What an earlier test or file left in this process keeps the real time, because a test may count its own timers. */
function routeTimers(isOwn: () => boolean): void {
  const fake = { setTimeout, setInterval, setImmediate };
  for (const name of ["setTimeout", "setInterval", "setImmediate"] as const) {
    const set = (callback: (...values: unknown[]) => void, ...args: unknown[]): unknown => {
      if (!isOwn()) return Reflect.apply(real[name], globalThis, [callback, ...args]);
      // A delay counts from the end of a stall, which the clock has not reached yet.
      if (name === "setTimeout") args[0] = Number(args[0] ?? 0) + stalledMs;
      // As with real timers, the callback runs in the async context that has set it.
      const context = new AsyncResource("VIRTUAL_TIMER");
      const inContext = (...values: unknown[]): void => context.runInAsyncScope(callback, undefined, ...values);
      return Reflect.apply(fake[name], globalThis, [inContext, ...args]);
    };
    globalThis[name] = Object.assign(set, fake[name]) as never;
  }
}

/**
 * Fires one timer after the other, and returns the function that stops this. It stands in for the tick mode
 * `nextTimerAsync`, which waits a real millisecond for each timer. `vi.setTimerTickMode` and
 * `vi.advanceTimersByTimeAsync` suspend it just the same.
 */
function drive(clock: FakeClock): () => void {
  let isRunning = true;
  clock.setTickMode = ({ mode }) => {
    clock.tickMode.mode = mode;
  };
  vi.setTimerTickMode("nextTimerAsync");
  const step = (turnsLeft: number): unknown => {
    reads = 0;
    if (!isRunning) return undefined;
    if (turnsLeft > 0) return real.setImmediate(step, turnsLeft - 1);
    if (clock.tickMode.mode === "manual" || clock.countTimers() === 0) return real.setTimeout(step, 1, turns);
    // First, so that a timer that throws does not stop the time.
    real.setImmediate(step, turns);
    const passedMs = Math.floor(stalledMs);
    stalledMs -= passedMs;
    return passedMs > 0 ? clock.jump(passedMs) : clock.next();
  };
  step(turns);
  return () => {
    isRunning = false;
  };
}

/** Node's own timer for `AbortSignal.timeout` runs in real time. */
function timeoutSignal(ms: number): AbortSignal {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError")), ms);
  return controller.signal;
}

/** The minimal standard generator of Park and Miller. Every test gets the same numbers. */
function seededRandom(): () => number {
  const modulus = 2 ** 31 - 1;
  let state = 123_456_789;
  return () => {
    state = (state * 48_271) % modulus;
    return state / modulus;
  };
}

/** Unlike a spy, this does not keep every call in memory. Returns the function that undoes it. */
function replace<Target, Name extends keyof Target>(target: Target, name: Name, fake: Target[Name]): () => void {
  const original = target[name];
  target[name] = fake;
  return () => {
    target[name] = original;
  };
}
