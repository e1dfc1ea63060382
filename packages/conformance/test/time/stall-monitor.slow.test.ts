import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { judge, StallMonitor, Stopwatch, TimingError } from "@dlock/conformance";
import { LockBackendError, LockLostError } from "@dlock/core";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { blockEventLoop, sleep } from "../../src/time/clock.js";
import { settledWithin, until } from "../../src/time/deadlines.js";

// Uses a stall monitor of its own, because this one is stopped.
const { DLOCK_STALL_MONITOR: shared } = process.env;
delete process.env["DLOCK_STALL_MONITOR"];
const monitor = StallMonitor.get();
// A test that runs alone would look for the process before it has said its id.
beforeAll(() => monitor.stalls(0, performance.now()));
afterAll(() => {
  if (shared !== undefined) process.env["DLOCK_STALL_MONITOR"] = shared;
});

function pid(folder = process.env["DLOCK_STALL_MONITOR"] ?? ""): number {
  const [, id] = readFileSync(join(folder, "last"), "utf8").trim().split(" ");
  return Number(id);
}

/** Stops the stall monitor for `ms`, as if the machine stood still. */
async function stallMachine(ms: number): Promise<void> {
  process.kill(pid(), "SIGSTOP");
  await sleep(ms);
  process.kill(pid(), "SIGCONT");
}

/** Returns the longest stall, without those of the real machine. */
function longest(stalls: readonly { readonly from: number; readonly to: number }[]): number {
  return Math.max(0, ...stalls.map(({ from, to }) => to - from));
}

describe("a stall monitor", () => {
  test("records when the machine stalled, and for how long", async () => {
    const from = performance.now();
    await monitor.stalls(from, performance.now());
    await stallMachine(400);
    const to = performance.now();
    expect(longest(await monitor.stalls(from, to))).toBeGreaterThan(300);
    expect(longest(await monitor.stalls(from, to))).toBeLessThan(to - from);
    // Earlier stalls do not count for a later span.
    const later = performance.now() + 50;
    await sleep(100);
    expect(longest(await monitor.stalls(later, performance.now()))).toBeLessThan(300);
  });

  test("ends with the process that started it, and leaves nothing behind", async () => {
    const program = `
      import { StallMonitor } from ${JSON.stringify(import.meta.resolve("@dlock/conformance"))};
      await StallMonitor.get().stalls(0, performance.now());
      console.log(process.env.DLOCK_STALL_MONITOR);
    `;
    const { DLOCK_STALL_MONITOR: _, ...env } = process.env;
    const run = promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], { env });
    const folder = (await run).stdout.trim();
    expect(folder).toContain("dlock-stalls-");
    expect(existsSync(folder)).toBe(false);
  });
});

describe("a stopwatch", () => {
  test("stops during a machine stall", async () => {
    const since = performance.now();
    const watch = new Stopwatch();
    await stallMachine(400);
    const elapsed = await watch.elapsed();
    expect(elapsed).toBeLessThan(performance.now() - since - 300);
    expect(await watch.passed(10_000)).toBe(false);
  });

  test("keeps running while its own process computes or waits", async () => {
    const busy = process.cpuUsage();
    const watch = new Stopwatch();
    blockEventLoop(300);
    const used = process.cpuUsage(busy);
    expect(await watch.elapsed()).toBeGreaterThan(0.8 * ((used.user + used.system) / 1_000));
    await until(async () => await watch.passed(500), 20_000, "half a second");
  });
});

describe("a time limit", () => {
  test("is met by a result that a machine stall delayed", async () => {
    const late = stallMachine(600).then(() => "came");
    expect(await settledWithin(300, late, "it")).toBe("came");
  });

  test("is exceeded by a late result", async () => {
    const watch = new Stopwatch();
    const late = until(() => watch.passed(1_000), 20_000, "a second");
    await expect(settledWithin(100, late, "what is late")).rejects.toThrow(/^what is late: not within 100 ms$/);
  });
});

describe("judge", () => {
  beforeEach(() => void vi.stubEnv("DLOCK_PACE", undefined));
  afterEach(() => void vi.unstubAllEnvs());

  test("retries and logs a test when the machine stalled for longer than the bound", async () => {
    let runs = 0;
    const verdict = judge(250, "one that was disturbed", async (pace) => {
      runs += 1;
      if (runs === 1) await stallMachine(400 * pace);
      if (runs === 1) throw new TimingError("disturbed");
      return "correct";
    });
    expect(await verdict).toBe("correct");
    expect(runs).toBe(2);
    expect(monitor.noted()).toContain("one that was disturbed (AssertionError [ERR_ASSERTION]: disturbed)");
  });

  test.for([
    new Error("two claims hold the lock"),
    new LockLostError("key", "was ended by the backend"),
    new LockBackendError("the row is corrupt", { retryable: true }),
  ])("does not retry after a stall if $message", async (error) => {
    const run = vi.fn(async (pace: number) => {
      await stallMachine(300 * pace);
      throw error;
    });
    await expect(judge(100, "one that is wrong", run)).rejects.toBe(error);
    expect(run).toHaveBeenCalledOnce();
  });

  test("keeps the failure when the stall was shorter", async () => {
    let runs = 0;
    const verdict = judge(60_000, "one that is correct", async () => {
      runs += 1;
      await stallMachine(400);
      throw new TimingError("broken");
    });
    await expect(verdict).rejects.toThrow("broken");
    expect(runs).toBe(1);
  });

  test("does not retry when the test runner retries and sets the pace itself", async () => {
    vi.stubEnv("DLOCK_PACE", "3");
    const paces: number[] = [];
    const verdict = judge(100, "one that is disturbed", async (pace) => {
      paces.push(pace);
      await stallMachine(300 * pace);
      throw new TimingError("broken");
    });
    await expect(verdict).rejects.toThrow("broken");
    expect(paces).toHaveLength(1);
    expect(paces[0]).toBeGreaterThanOrEqual(3);
  });

  test("does not retry forever", async () => {
    let runs = 0;
    const verdict = judge(100, "one that is always disturbed", async (pace) => {
      runs += 1;
      await stallMachine(300 * pace);
      throw new TimingError("broken");
    });
    await expect(verdict).rejects.toThrow("broken");
    expect(runs).toBe(5);
  });
});
