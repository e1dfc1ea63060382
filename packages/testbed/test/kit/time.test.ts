import { isTimingFailure, StallMonitor } from "@dlock/conformance";
import { memoryProvider } from "@dlock/core/memory";
import { acquireClaim, now, requestFor, sleep, staysPending, took, until, within } from "@dlock/testbed/kit";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { useVirtualTime } from "../../../core/test/virtual-time.js";

/** Each function waits for an event that happens after `afterMs`, with a limit of 100 ms. */
const waits: Record<string, (afterMs: number) => Promise<unknown>> = {
  until(afterMs) {
    const at = now() + afterMs;
    return until(() => now() >= at, 100);
  },
  async acquireClaim(afterMs) {
    const provider = memoryProvider();
    await acquireClaim(provider.claim(requestFor("k", { ttl: afterMs })));
    return acquireClaim(provider.claim(requestFor("k")), 100);
  },
};

describe.each(Object.entries(waits))("%s", (_, wait) => {
  useVirtualTime();
  beforeEach(() => {
    vi.spyOn(StallMonitor.prototype, "stalls").mockResolvedValue([]);
    vi.spyOn(StallMonitor.prototype, "queued").mockReturnValue(0);
  });

  test("resolves for an event in time, allows a rerun for a late one, and fails for good without one", async () => {
    await wait(50);
    await expect(wait(5_000)).rejects.toSatisfy(isTimingFailure);
    const never = wait(60_000);
    await expect(never).rejects.toThrow("nor in 10000 ms more");
    await expect(never).rejects.not.toSatisfy(isTimingFailure);
  });
});

test("within fails for good after its limit", async () => {
  expect(await within(20_000, Promise.resolve("woken"))).toBe("woken");
  await expect(within(20, new Promise(() => {}))).rejects.not.toSatisfy(isTimingFailure);
});

test("staysPending is true only for a promise that neither resolves nor rejects in time", async () => {
  expect(await staysPending(new Promise(() => {}), 20)).toBe(true);
  expect(await staysPending(Promise.resolve(), 20_000)).toBe(false);
  expect(await staysPending(Promise.reject(new Error("no")), 20_000)).toBe(false);
});

test("took measures a promise until it resolves, and rejects as the promise does", async () => {
  const ms = await took(sleep(200));
  expect(ms).toBeGreaterThan(0);
  expect(ms).toBeLessThan(1_000);
  await expect(took(Promise.reject(new Error("no")))).rejects.toThrow("no");
});
