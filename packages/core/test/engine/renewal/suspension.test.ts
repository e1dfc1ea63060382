import { createLocks, LockLostError } from "@dlock/core";
import { afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { faulty, stall, useVirtualTime } from "../../support.js";

useVirtualTime();

test("a stall that outlasts the lease is a loss, whatever the reply to a renewal or release that spans it", async () => {
  const provider = faulty({ renew: async (inner) => (stall(60), inner(10_000)) });
  const locks = await createLocks(provider);
  const renewed = await locks.acquire("k", { ttl: 50, autoRenew: false });
  await expect(renewed.extend()).rejects.toBeInstanceOf(LockLostError);
  const released = await locks.acquire("k2", { ttl: 50, autoRenew: false });
  stall(60);
  expect(await released.release()).toBe(false);
});

describe("a system suspend", () => {
  let slept: number;
  let stepped: number;
  const now = Date.now;

  // The first import compiles all sources, which takes long on a busy machine.
  beforeAll(async () => void (await import("../../../src/locks/create-locks.js")), 300_000);
  beforeEach(() => {
    [slept, stepped] = [0, 0];
    vi.resetModules();
    vi.doMock("node:os", async (original) => ({
      ...(await original<object>()),
      uptime: () => 1_000 + process.uptime() + slept / 1_000,
    }));
    Date.now = () => performance.timeOrigin + performance.now() + slept + stepped;
  });
  afterEach(() => {
    Date.now = now;
    vi.doUnmock("node:os");
  });

  test("is a loss even if the monotonic clock missed it, but a wall clock step is not", async () => {
    const { createLocks: create } = await import("../../../src/locks/create-locks.js");
    const locks = await create("memory:");
    const lock = await locks.acquire("k");
    stepped = 5_000;
    lock.throwIfLost();
    slept = 5_000;
    expect(() => lock.throwIfLost()).toThrow("the machine slept");
    expect(lock.signal.aborted).toBe(true);
  });

  test("is noticed by the wall clock if the uptime cannot be read, and locks work until then", async () => {
    vi.doMock("node:os", async (original) => ({
      ...(await original<object>()),
      uptime() {
        throw new Error("uv_uptime returned ENOSYS");
      },
    }));
    const { createLocks: create } = await import("../../../src/locks/create-locks.js");
    const locks = await create("memory:");
    const lock = await locks.acquire("k");
    stepped = -5_000;
    lock.throwIfLost();
    slept = 60_000;
    expect(() => lock.throwIfLost()).toThrow("the machine slept");
    expect(await locks.withLock("other", () => "held")).toBe("held");
  });

  test("invalidates the reply to a renewal sent before it, even a late one", async () => {
    const { createLocks: create } = await import("../../../src/locks/create-locks.js");
    const gate = Promise.withResolvers<boolean>();
    const locks = await create(faulty({ renew: () => gate.promise }));
    const lock = await locks.acquire("k", { ttl: 900 });
    const failed = new Promise((resolve) => locks.on("renewFailed", resolve));
    await failed;
    slept = 3_600_000;
    gate.resolve(true);
    await gate.promise;
    expect(() => lock.throwIfLost()).toThrow("the machine slept");
    expect(lock.signal.aborted).toBe(true);
  });

  test("during a request invalidates its reply", async () => {
    const { createLocks: create } = await import("../../../src/locks/create-locks.js");
    let suspensionsLeft = 1;
    const provider = faulty({
      tryAcquire: async (inner) => {
        const token = await inner();
        if (suspensionsLeft-- > 0) slept += 3_600_000;
        return token;
      },
    });
    const locks = await create(provider);
    const lock = await locks.acquire("k");
    lock.throwIfLost();
    expect(suspensionsLeft).toBe(-1);
    // A try repeats its attempt once, and each attempt asks twice.
    suspensionsLeft = 4;
    await expect(locks.tryAcquire("k2")).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  });
});

describe.each(["the uptime", "the wall clock alone"])("with %s", (source) => {
  const { now } = Date;
  let [elapsedMs, sleptMs] = [0, 0];
  /** How long the process is stopped before and after each further reading of a clock. */
  let stalls: number[] = [];

  function read(clock: () => number): number {
    elapsedMs += stalls.shift() ?? 0;
    const time = clock();
    elapsedMs += stalls.shift() ?? 0;
    return time;
  }

  async function loadInstant() {
    vi.resetModules();
    return (await import("../../../src/time/instant.js")).Instant;
  }

  beforeEach(() => {
    vi.spyOn(process, "uptime").mockImplementation(() => elapsedMs / 1_000);
    Date.now = () => read(() => elapsedMs + sleptMs);
    vi.doMock("node:os", () => ({
      uptime() {
        if (source !== "the uptime") throw new Error("uv_uptime returned ENOSYS");
        return read(() => elapsedMs + sleptMs) / 1_000;
      },
    }));
  });
  afterEach(() => {
    Date.now = now;
    vi.restoreAllMocks();
    vi.doUnmock("node:os");
  });

  test("no pattern of stalls is taken for a suspend", async () => {
    const Instant = await loadInstant();
    for (let pattern = 0; pattern < 2 ** 16; pattern++) {
      // A suspend makes the next instant read both clocks again.
      sleptMs += 60_000;
      stalls = Array.from({ length: 16 }, (_, bit) => ((pattern >> bit) & 1) * 5_000);
      const instant = new Instant();
      elapsedMs += 1;
      // The second reading comes after the stalls.
      if ([1, 2].some(() => instant.suspendedSince)) expect.fail(`stalls ${pattern.toString(2)}`);
    }
  });

  test.each([0, 1, 2, 3, 4, 5])("a long stall at step %i does not hide a shorter suspend", async (step) => {
    const Instant = await loadInstant();
    stalls = [...Array<number>(step).fill(0), 60_000];
    const instant = new Instant();
    stalls = [];
    sleptMs += 5_000;
    expect(instant.suspendedSince).toBe(true);
  });
});
