import { createLocks, type Lock, LockBackendError, LockLostError, type Locks } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { checkOnceOptions, once, runNow } from "@dlock/core/recipes";
import { describe, expect, test, vi } from "vitest";
import { faulty, never, runProgram, sleep, until, useVirtualTime } from "../support.js";
import { fleet } from "./fleet.js";

useVirtualTime();

describe("once", () => {
  test("runs the job once when several instances call in the same tick, and again in the next tick", async () => {
    const members = await fleet(5);
    let runs = 0;
    const tick = () => Promise.all(members.map((locks) => once(locks, "job", { every: 200 }, () => ++runs)));
    const first = await tick();
    expect(first.filter((ran) => ran !== undefined)).toEqual([{ result: 1 }]);
    await sleep(100);
    expect(await tick()).toEqual(Array(5).fill(undefined));
    await sleep(110);
    expect((await tick()).filter((ran) => ran !== undefined)).toEqual([{ result: 2 }]);
  });

  test("a failed task rejects but counts as a run, and a slow task keeps the lock beyond its ttl", async () => {
    const [one, other] = await fleet(2);
    const boom = new Error("boom");
    await expect(once(one!, "fails", { every: 5_000 }, () => Promise.reject(boom))).rejects.toBe(boom);
    expect(await once(other!, "fails", { every: 5_000 }, () => "again")).toBeUndefined();
    const gate = Promise.withResolvers<void>();
    const slow = once(one!, "slow", { ttl: 300, atLeast: 0 }, () => gate.promise);
    await sleep(600);
    expect(await once(other!, "slow", { ttl: 300, atLeast: 0 }, () => "beside it")).toBeUndefined();
    gate.resolve();
    await slow;
    await Promise.all([one!.close(), other!.close()]);
  });

  test("an unreachable backend is retried, but no task runs twice", async () => {
    let broken = 5;
    const refused = new LockBackendError("connection refused", { retryable: true, noEffect: true });
    const locks = await createLocks(
      faulty({ tryAcquire: (inner) => (broken-- > 0 ? Promise.reject(refused) : inner()) }),
    );
    expect(await once(locks, "job", { every: 5_000 }, () => "ran")).toEqual({ result: "ran" });
    let runs = 0;
    const failing = once(locks, "fails", { every: 5_000 }, () => {
      runs++;
      throw refused;
    });
    await expect(failing).rejects.toBe(refused);
    expect(runs).toBe(1);
  });

  test.each([300, 2_000])(
    "after an outage longer than atLeast (%i ms), one instance still runs the job",
    async (atLeast) => {
      const store = memoryStore();
      let isDown = true;
      const refused = new LockBackendError("connection refused", { retryable: true, noEffect: true });
      const provider = () =>
        faulty({ tryAcquire: (inner) => (isDown ? Promise.reject(refused) : inner()) }, memoryProvider({ store }));
      const members = await Promise.all([1, 2, 3].map(() => createLocks(provider())));
      let runs = 0;
      const calls = members.map((locks) => once(locks, "job", { every: 60_000, atLeast }, () => ++runs));
      await sleep(2_500);
      isDown = false;
      await Promise.all(calls);
      expect(runs).toBe(1);
    },
  );

  test("an outage at one tick does not cost the next one", async () => {
    let isDown = true;
    const refused = new LockBackendError("connection refused", { retryable: true, noEffect: true });
    const locks = await createLocks(faulty({ tryAcquire: (inner) => (isDown ? Promise.reject(refused) : inner()) }));
    setTimeout(() => (isDown = false), 500);
    const ticks = [0, 2_000, 4_000].map(async (at) => {
      await sleep(at);
      return once(locks, "job", { every: 2_000 }, () => at);
    });
    expect(await Promise.all(ticks)).toEqual([{ result: 0 }, { result: 2_000 }, { result: 4_000 }]);
  });

  test("retryFailed: only a failed task is run again within the tick", async () => {
    const [one, other] = await fleet(2);
    const options = { every: 5_000, retryFailed: true };
    const boom = new Error("boom");
    const throws = (): void => {
      throw boom;
    };
    for (const task of [() => Promise.reject(boom), throws]) {
      await expect(once(one!, "job", options, task)).rejects.toBe(boom);
    }
    expect(await once(other!, "job", options, () => "ran")).toEqual({ result: "ran" });
    expect(await once(one!, "job", options, () => "again")).toBeUndefined();
  });

  test("with an atLeast of 0 the lock is free when the task is over", async () => {
    const [one, other] = await fleet(2);
    await once(one!, "job", { ttl: 1_000, atLeast: 0 }, () => {});
    expect(await once(other!, "job", { ttl: 1_000, atLeast: 0 }, () => "ran")).toEqual({ result: "ran" });
    await once(one!, "longer", { ttl: 1_000, atLeast: 120 }, () => {});
    expect(await once(other!, "longer", { ttl: 1_000, atLeast: 0 }, () => "ran")).toBeUndefined();
    await sleep(150);
    expect(await once(other!, "longer", { ttl: 1_000, atLeast: 0 }, () => "ran")).toEqual({ result: "ran" });
  });

  test("nothing is renewed after the task, whatever happens to the process, and close leaves the lock held", async () => {
    const store = memoryStore();
    let renewals = 0;
    const provider = faulty({ renew: (inner) => (renewals++, inner()) }, memoryProvider({ store }));
    const survivor = await createLocks(provider);
    expect(await once(survivor, "lives on", { ttl: 30, atLeast: 300 }, () => "ran")).toEqual({ result: "ran" });
    expect(renewals).toBe(1);
    await sleep(200);
    expect(store.inspect("lives on").holders).toHaveLength(1);
    await until(() => store.inspect("lives on").holders.length === 0, 1_000);
    expect(renewals).toBe(1);
    const closing = await createLocks(memoryProvider({ store }));
    await once(closing, "closes", { every: 60_000 }, () => {});
    const since = performance.now();
    await closing.close({ grace: 20_000 });
    expect(performance.now() - since).toBeLessThan(50);
    expect(store.inspect("closes").holders[0]?.expiresIn).toBeGreaterThan(50_000);
  });

  test.each(["", "await locks.close();", "process.exit();"])(
    "a process that ran the task exits immediately, also with %j",
    async (end) => {
      const program = `
        import { createLocks } from "@dlock/core";
        import { once } from "@dlock/core/recipes";
        const locks = await createLocks("memory:");
        console.log(await once(locks, "job", { every: 600_000 }, () => "ran"));
        ${end}
      `;
      expect(await runProgram(program)).toBe("{ result: 'ran' }\n");
    },
  );

  test("while the task runs the lease lasts until atLeast, and ttl from its last renewal, and no longer", async () => {
    vi.setTimerTickMode("manual");
    const store = memoryStore();
    const locks = await createLocks(memoryProvider({ store }));
    const task = Promise.withResolvers<void>();
    const since = performance.now();
    const running = once(locks, "job", { every: 100_000, atLeast: 90_000, ttl: 6_000 }, () => task.promise);
    for (let at = 0; at < 150_000; at += 1_000) {
      await vi.advanceTimersByTimeAsync(1_000);
      const now = performance.now() - since;
      const end = now + store.inspect("job").holders[0]!.expiresIn!;
      expect(end).toBeGreaterThanOrEqual(Math.max(90_000, now + 3_000));
      expect(end).toBeLessThanOrEqual(Math.max(90_001, now + 6_000));
    }
    task.resolve();
    await running;
    // The tick is over: nobody is kept out for the next one.
    expect(store.size).toBe(0);
  });

  test.for([
    [30_000, "a long period", () => ({ every: 86_400_000 })],
    [3_000, "a period of that length", () => ({ every: 3_000 })],
    [2_000, "twice that time until the next tick", () => ({ next: new Date(Date.now() + 4_000) })],
    [500, "a next tick that is very near", () => ({ next: new Date(Date.now() + 100) })],
    [3_600_000, "that ttl", () => ({ every: 3_000, ttl: 3_600_000 })],
  ] as const)("a crash blocks the job for %i ms with %s", async ([ttl, , options]) => {
    await using locks = await createLocks("memory:");
    await once(locks, "job", { ...options(), atLeast: 50, owner: "cron" }, async (lock) => {
      expect((await locks.inspect("job")).holders).toMatchObject([{ expiresIn: ttl, owner: "cron" }]);
      await sleep(1.5 * ttl);
      expect(lock.certainFor()).toSatisfy((ms: number) => ms > ttl / 2 && ms <= ttl);
    });
    expect.assertions(2);
  });

  test("maxHold: a hung task is notified, and blocks others for at most maxHold plus a ttl", async () => {
    vi.setTimerTickMode("manual");
    const [one, other] = await fleet(2);
    for (const atLeast of [0, 4_000, 18_500]) {
      const key = `at least ${atLeast}`;
      let wasNotified = false;
      const hung = (lock: Lock) => {
        lock.signal.addEventListener("abort", () => (wasNotified = true));
        return never();
      };
      void once(one!, key, { ttl: 3_000, every: 20_000, atLeast, maxHold: 10_000 }, hung);
      await vi.advanceTimersByTimeAsync(9_900);
      expect(await once(other!, key, { ttl: 3_000, atLeast: 0 }, () => "ran")).toBeUndefined();
      await vi.advanceTimersByTimeAsync(Math.max(3_200, atLeast - 9_900 + 300));
      expect(wasNotified).toBe(true);
      expect(await once(other!, key, { ttl: 3_000, atLeast: 0 }, () => "ran")).toEqual({ result: "ran" });
    }
  });

  test("a renewal of the task's lease that fails is retried", async () => {
    vi.setTimerTickMode("manual");
    const store = memoryStore();
    let calls = 0;
    const renew = (inner: () => Promise<boolean>) => (calls++ % 2 === 0 ? Promise.reject(new Error("cut")) : inner());
    const locks = await createLocks(faulty({ renew }, memoryProvider({ store })));
    const task = Promise.withResolvers<void>();
    const running = once(locks, "job", { ttl: 600, atLeast: 2_000 }, () => task.promise);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(store.inspect("job").holders).toHaveLength(1);
    task.resolve();
    expect(await running).toEqual({ result: undefined });
  });

  test("it works with a test double of Locks that forwards its calls", async () => {
    const real = await createLocks("memory:");
    const double: Locks = Object.create(real, {
      tryWithLock: {
        value: (key: string, options: object, task: () => unknown) => real.tryWithLock(`app/${key}`, options, task),
      },
    }) as Locks;
    expect(await once(double, "job", { every: 5_000 }, () => "ran")).toEqual({ result: "ran" });
    expect(await once(double, "job", { every: 5_000 }, () => "ran")).toBeUndefined();
    expect((await real.inspect("app/job")).holders).toHaveLength(1);
  });

  test("a section that the task left running on its key is not cut short, and the tick is kept all the same", async () => {
    const store = memoryStore();
    const locks = await createLocks(memoryProvider({ store }));
    const gate = Promise.withResolvers<void>();
    let child: Promise<unknown> | undefined;
    const ran = await once(locks, "job", { ttl: 300, atLeast: 600 }, () => {
      child = locks.withLock("job", { reentrant: true }, (lock) => gate.promise.then(() => lock.throwIfLost()));
      return sleep(10).then(() => "ran");
    });
    expect(ran).toEqual({ result: "ran" });
    gate.resolve();
    await child;
    expect(store.inspect("job").holders[0]?.expiresIn).toBeGreaterThan(300);
  });

  test("it leaves a tenth of the tick free, so a 23-hour day is not skipped", async () => {
    vi.setTimerTickMode("manual");
    const [one, other] = await fleet(2);
    for (const [every, atLeast] of [
      [86_400_000, 77_760_000],
      [10_000, 9_000],
    ] as const) {
      const key = `every ${every}`;
      await once(one!, key, { every }, () => {});
      await vi.advanceTimersByTimeAsync(atLeast - 10);
      expect(await other!.tryAcquire(key)).toBeUndefined();
      await vi.advanceTimersByTimeAsync(20);
      expect(await (await other!.tryAcquire(key))?.release()).toBe(true);
    }
  });

  test("a task that returned although its hold was lost rejects with the result", async () => {
    const locks = await createLocks(faulty({ renew: async () => false }));
    const error = await once(locks, "job", { ttl: 40, atLeast: 0 }, async (lock) => {
      await until(() => lock.signal.aborted);
      return "late";
    }).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(LockLostError);
    expect(error).toMatchObject({ result: "late" });
  });

  test.each([
    [{}, "every"],
    [{ every: 0 }, "every"],
    [{ every: "1000" }, "every"],
    [{ every: 1_000, atLeast: 1_000 }, "atLeast"],
    [{ ttl: 5, atLeast: 0 }, "ttl"],
    [{ ttl: 100, atLeast: -1 }, "atLeast"],
    [{ tick: 5 }, "options"],
    [{ ttl: 100, atLeast: Number.POSITIVE_INFINITY }, "atLeast"],
    [{ every: Number.POSITIVE_INFINITY }, "atLeast"],
    [{ every: 1_000, maxHold: 0 }, "maxHold"],
    [{ every: 1_000, retryFailed: "yes" }, "retryFailed"],
  ])("%j is refused", async (options, field) => {
    const locks = (await fleet(1))[0]!;
    await expect(once(locks, "job", options as { ttl: number; atLeast: 0 }, () => {})).rejects.toMatchObject({
      code: "LOCK_CONFIG",
      field,
    });
  });
});

describe("once, with the time of the next tick", () => {
  const hour = 3_600_000;
  const inMs = (ms: number) => new Date(Date.now() + ms);

  test.each([
    ["an hour", () => ({ next: inMs(hour) }), 0.9 * hour],
    ["a weekend", () => ({ next: inMs(64 * hour) }), 0.9 * 64 * hour],
    ["a year, of which a lease covers 24 days", () => ({ next: inMs(8_760 * hour) }), 0.9 * (2 ** 31 - 1)],
    ["no next tick", () => ({ next: null }), 27_000],
    ["a shorter atLeast", () => ({ next: inMs(hour), atLeast: 60_000 }), 60_000],
    ["an atLeast that would cost the next tick", () => ({ next: inMs(hour), atLeast: 2 * hour }), 0.9 * hour],
  ])("the lock stays for most of the time until then: %s", async (_, options, kept) => {
    await using locks = await createLocks(memoryProvider());
    await once(locks, "job", options(), () => {});
    const { holders } = await locks.inspect("job");
    expect(holders[0]!.expiresIn! / kept).toBeCloseTo(1, 1);
  });

  test.each([
    [{ next: new Date(Number.NaN) }, "next"],
    [{ next: 5_000 as never }, "next"],
    [{ next: "0 3 * * *" as never }, "next"],
    [{ next: null, every: 5_000 }, "every"],
  ])("%o is refused", async (options, field) => {
    await using locks = await createLocks(memoryProvider());
    await expect(once(locks, "job", options, () => {})).rejects.toMatchObject({ code: "LOCK_CONFIG", field });
  });
});

test("tickEnded reports which instance ran a job, which skipped it, and why it failed", async () => {
  const events: unknown[] = [];
  const on = { tickEnded: (event: unknown) => void events.push(event) };
  await using locks = await createLocks(memoryProvider(), { owner: "copy 1", prefix: "shop:", on });
  const boom = new Error("boom");
  await sleep(100);
  await once(locks, "job", { every: 60_000 }, () => sleep(30));
  await once(locks, "job", { every: 60_000, owner: "copy 2" }, () => {});
  await once(locks, "other", { every: 60_000 }, () => Promise.reject(boom)).catch(() => {});
  expect(events).toEqual([
    { key: "shop:job", owner: "copy 1", outcome: "ran", took: 30, period: 60_000 },
    { key: "shop:job", owner: "copy 2", outcome: "skipped", took: 0 },
    { key: "shop:other", owner: "copy 1", outcome: "failed", took: 0, error: boom },
  ]);
});

describe("once, when close() falls on the tick", () => {
  /** Locks whose backend grants at once, and answers when the test says so. */
  async function slowToAnswer() {
    const [granted, answer] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const provider = faulty({
      tryAcquire: async (send) => {
        const token = await send();
        granted.resolve();
        await answer.promise;
        return token;
      },
    });
    return { locks: await createLocks(provider), granted, answer };
  }

  test("with a grace period, the job runs, because the other instances skipped it", async () => {
    const { locks, granted, answer } = await slowToAnswer();
    const tick = once(locks, "job", { every: 60_000 }, () => sleep(20).then(() => "done"));
    await granted.promise;
    const closed = locks.close({ grace: 60_000 });
    answer.resolve();
    expect(await tick).toEqual({ result: "done" });
    await closed;
  });

  test.each([[[0]], [[30]], [[60_000, 0]]])("an unanswered attempt ends with the grace period: %j", async (graces) => {
    const { locks, granted, answer } = await slowToAnswer();
    const tick = once(locks, "job", { every: 60_000 }, () => "done");
    await granted.promise;
    const closed = graces.map((grace) => locks.close({ grace }));
    await expect(tick).rejects.toMatchObject({ code: "LOCK_CLOSED" });
    answer.resolve();
    await Promise.all(closed);
  });
});

test("checkOnceOptions refuses what once refuses, and accepts the shortest period", () => {
  expect(() => checkOnceOptions({ every: 19 })).toThrow("every");
  expect(() => checkOnceOptions({ every: 20, owner: "" })).toThrow("owner");
  for (const owner of [undefined, null as never, "cron"]) checkOnceOptions({ every: 20, owner });
});

test("a hung job is not renewed after maxHold", async () => {
  const locks = await createLocks("memory:");
  void once(locks, "job", { ttl: 3_000, atLeast: 0, maxHold: 100 }, never).catch(() => {});
  await sleep(2_800);
  expect((await locks.inspect("job")).holders).toHaveLength(1);
  await sleep(400);
  expect((await locks.inspect("job")).holders).toEqual([]);
});

test("a task that is not a function is refused, and does not use up the tick", async () => {
  await using locks = await createLocks("memory:");
  await expect(once(locks, "job", { every: 5_000 }, "run" as never)).rejects.toMatchObject({ field: "task" });
  expect((await locks.inspect("job")).holders).toEqual([]);
});

test("a task that throws the error of a backend without leases is not run again", async () => {
  await using locks = await createLocks("memory:");
  const task = vi.fn(() => locks.acquire("other", { alive: "forever" as never }));
  await expect(once(locks, "job", { ttl: 5_000, atLeast: 0 }, task)).rejects.toMatchObject({ field: "alive" });
  expect(task).toHaveBeenCalledOnce();
});

test.for([
  [250, 1_000, 750],
  [300, 1_000, 2_500],
  [300, 4_000, 4_000],
  [300, 8_900, 8_700],
  [300, 9_500, 9_200],
] as const)(
  "a grant after %i ms, with an atLeast of %i in a tick of 10,000, keeps the lock for %i ms more",
  async ([latencyMs, atLeast, expiresIn]) => {
    await using locks = await createLocks(faulty({ tryAcquire: (send) => sleep(latencyMs).then(send) }));
    await once(locks, "job", { every: 10_000, atLeast }, () => {});
    expect((await locks.inspect("job")).holders).toMatchObject([{ expiresIn }]);
  },
);

test.for([
  [undefined, 30_000],
  [3_600_000, 3_600_000],
] as const)("runNow with a ttl of %s leases a free lock for %i ms, and renews it until maxHold", async ([ttl, ms]) => {
  await using locks = await createLocks("memory:", { ttl: 5_000 });
  const run = runNow(locks, "job", { ttl, maxHold: 2 * ms }, async ({ signal }) => {
    expect((await locks.inspect("job")).holders).toMatchObject([{ expiresIn: ms }]);
    await sleep(2 * ms);
    expect(signal.aborted).toBe(false);
    await sleep(ms);
  });
  await expect(run).rejects.toMatchObject({ code: "LOCK_LOST" });
});
